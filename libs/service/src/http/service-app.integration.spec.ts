import { expect, it } from '@jest/globals';
import { Registry } from 'prom-client';

import { HmacAuthenticator } from '../auth/hmac-authenticator.js';
import type { DiskFaults } from '../faults/disk-faults.js';
import { FaultBoard } from '../faults/fault-board.js';
import { FaultsModule } from '../faults/faults.module.js';
import { HealthModule } from '../health/health.module.js';
import { Readiness } from '../health/readiness.js';
import { createJsonLogger } from '../log/json-logger.js';
import { MetricsModule } from '../metrics/metrics.module.js';
import { ProblemError } from '../problem/problem-error.js';
import { clusterSecret as secret } from '../testing/boot-service.js';
import { sendRaw } from '../testing/raw-http.js';
import { signFor } from '../testing/sign-for.js';
import { portOf, TinyPublicModule } from '../testing/tiny-store.js';

import { createServiceApp } from './service-app.js';

const ignore = (): void => undefined;
const disk: DiskFaults = {
  counts: { refusedWrites: 0, failedSyncs: 0, delayedSyncs: 0, unsyncedBytes: 0 },
  fill: ignore,
  failSyncs: ignore,
  slowSyncs: ignore,
  loseUnsynced: ignore,
  clear: ignore,
};

it('createServiceApp serves the given modules with authentication, validation, problem documents and a fast path', async () => {
  const logger = createJsonLogger({ level: 'silent', worker: 'tiny' });
  const imports = [
    TinyPublicModule,
    HealthModule.forRoot(new Readiness()),
    MetricsModule.forRoot({ registry: new Registry() }),
    FaultsModule.forRoot(new FaultBoard({ points: [], disk, logger })),
  ];
  const auth = new HmacAuthenticator({ self: 'tiny', secret });
  const app = await createServiceApp(
    { module: class Root {}, imports },
    {
      kind: 'internal',
      auth,
      logger,
      toProblem: (error) => (String(error).includes('hunter2') ? new ProblemError('no-leader', 'Retry.') : undefined),
      fastPath: (request, response) => {
        if (request.url !== '/fast') return false;
        response.end('fast');
        return true;
      },
    },
  );
  await app.listen(0, '127.0.0.1');
  const caller = new HmacAuthenticator({ self: 'catalog', secret });
  const unsigned = async (path: string) => (await sendRaw(portOf(app), 'GET', path))?.status;
  const signed = async (method: string, path: string, body = '') => {
    const signature = signFor(auth, caller, { method, path, receiver: 'tiny', body: Buffer.from(body) });
    const headers = { 'content-type': 'application/json', ...signature };
    return (await sendRaw(portOf(app), method, path, { headers, body }))?.status;
  };

  const statuses = {
    unsigned: await unsigned('/products/tux'),
    validOrder: await signed('POST', '/orders', '{"name":"tux","quantity":1}'),
    invalidOrder: await signed('POST', '/orders', '{"name":"tux","quantity":0}'),
    translatedError: await signed('GET', '/failure'),
    faults: await signed('GET', '/faults'),
    metrics: await signed('GET', '/metrics'),
    health: await unsigned('/health/ready'),
    fastPath: await unsigned('/fast'),
  };
  await app.close();

  expect(statuses).toEqual({
    unsigned: 401,
    validOrder: 200,
    invalidOrder: 400,
    translatedError: 503,
    faults: 200,
    metrics: 200,
    health: 200,
    fastPath: 200,
  });
});
