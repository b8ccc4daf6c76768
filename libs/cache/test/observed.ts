import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { afterAll, beforeAll } from '@jest/globals';
import type { DynamicModule, NestApplicationOptions } from '@nestjs/common';
import { createObserveModule } from '@nestjs/observe';

interface Observed {
  readonly module: DynamicModule;
  readonly instrument: NestApplicationOptions['instrument'];
}

/**
 * Returns a function that sets up @nestjs/observe as `nest new` does, with a mock collector on loopback. It does not
 * trace the path `/toys/untraced`, and puts an empty object `paging` into the store of each request.
 */
export function observedWithMockCollector(): () => Observed {
  const collector = createServer((request, response) => request.resume().on('end', () => response.end('{}')));
  beforeAll(() => once(collector.listen(0, '127.0.0.1'), 'listening'));
  afterAll(() => void collector.close().closeAllConnections());
  return () => {
    const { ObserveModule, ObserveInstrument } = createObserveModule({ attachTraceIdToLogs: false });
    const module = ObserveModule.forRoot({
      appKey: 'key',
      appSecret: 'secret',
      serviceId: 'toys',
      endpoint: `http://127.0.0.1:${(collector.address() as AddressInfo).port}`,
      outgoing: false,
      http: { ignore: ['/toys/untraced'], setAttributes: () => ({ paging: {} }) as never },
    });
    return { module, instrument: ObserveInstrument };
  };
}
