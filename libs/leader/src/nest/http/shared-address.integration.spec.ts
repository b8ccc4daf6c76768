import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { type IncomingHttpHeaders, type RequestOptions, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Body, Controller, Headers, type INestApplication, Module, Post } from '@nestjs/common';
import { NestFactory, RouterModule } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { filter, firstValueFrom } from 'rxjs';
import { TestAuthority } from '@toystore/harness';
import type { Election } from '../../group/election/election.js';
import { freePort } from '../../testing/free-port.js';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import { sharedSecret } from '../../wire/signing/shared-secret.js';
import { StreamCaller } from '../../wire/stream/stream-caller.js';
import type { HostedGroup } from '../hosting/hosted-group.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { LeaderModule } from '../leader.module.js';
import { InjectElection } from '../tokens.js';
import { ForwardToLeader } from './forward-to-leader.decorator.js';
import { colocatedHeader, isColocated, processSocketOf, socketProofHeader, socketProofs } from './process-socket.js';
import { memoryEngine } from '../../../test/http/memory-engine.js';

@Controller('work')
@ForwardToLeader()
class WorkController {
  constructor(@InjectElection() private readonly election: Election) {}

  @Post()
  work(@Body() { load = '' }: { load?: string }, @Headers() headers: IncomingHttpHeaders): object {
    return { ranOn: this.election.state().id, length: load.length, seesProof: socketProofHeader in headers };
  }
}

@Module({ controllers: [WorkController] })
class WorkModule {}

const [oldSecret, newSecret] = ['the-old-secret-of-tests', 'the-new-secret-of-tests'];
const stream = { purpose: 'tests', host: 'a', secret: Buffer.alloc(32, 7), serve: () => undefined };
const folder = mkdtempSync(join(tmpdir(), 'shared-address-'));
const apps: INestApplication[] = [];
let certificate: ReturnType<TestAuthority['sign']> | undefined;

/** The certificate is created on first use, so that the tests without TLS do not need OpenSSL. */
function mutualTls(): { cert: Buffer; key: Buffer; requestCert: boolean } {
  certificate ??= new TestAuthority(folder).sign('server');
  return { cert: readFileSync(certificate.certFile), key: readFileSync(certificate.keyFile), requestCert: true };
}

afterAll(async () => {
  for (const app of apps.reverse()) await app.close();
  rmSync(folder, { recursive: true });
});

interface Pair {
  readonly leader: HostedGroup;
  readonly followerPort: number;
  readonly warnings: readonly string[];
}

/** Starts a leader and a follower that both announce the follower's URL, to imitate cluster workers on one port. */
async function startPair(leads: {
  adapter: ExpressAdapter | FastifyAdapter;
  isTls: boolean;
  hasSecret: boolean;
}): Promise<Pair> {
  const [engine, followerPort, warnings] = [memoryEngine(), await freePort(), [] as string[]];
  const logger = { log: () => undefined, error: () => undefined, warn: (line: string) => warnings.push(line) };
  const start = async (id: string, given: CallAuthenticator): Promise<HostedGroup> => {
    const members = [{ id, url: `http://127.0.0.1:${followerPort}` }];
    const auth = leads.hasSecret ? given : 'none';
    const imports = [
      LeaderModule.forRoot({ nodeId: id, members, engine, auth, logger, metrics: false, isGlobal: true }),
      WorkModule,
      RouterModule.register([{ path: 'admin', module: WorkModule }]),
    ];
    const app = await NestFactory.create(
      { module: class AppModule {}, imports },
      id === 'a' ? leads.adapter : new ExpressAdapter(),
      { logger: false, forceCloseConnections: true, ...(id === 'a' && leads.isTls && { httpsOptions: mutualTls() }) },
    );
    apps.push(app);
    const groups = app.get(LeaderGroups);
    const group = groups.find() as HostedGroup;
    groups.memberStreams.add(group, '/stream', stream);
    await app.listen(id === 'a' ? 0 : followerPort, '127.0.0.1');
    await firstValueFrom(
      group.election.state$.pipe(filter((state) => (id === 'a' ? state.serving === true : state.leader === 'a'))),
    );
    return group;
  };
  const leader = await start('a', sharedSecret(oldSecret, { second: newSecret }));
  await start('b', sharedSecret(newSecret, { second: oldSecret }));
  return { leader, followerPort, warnings };
}

function post(
  options: RequestOptions,
  load = '',
): Promise<{ readonly status: number | undefined; readonly body: unknown }> {
  const headers = { 'content-type': 'application/json', ...options.headers };
  return new Promise((resolve, reject) => {
    request({ host: '127.0.0.1', method: 'POST', path: '/admin/work', agent: false, ...options, headers }, (response) =>
      resolve(text(response).then((body) => ({ status: response.statusCode, body: JSON.parse(body) as unknown }))),
    )
      .on('error', reject)
      .end(JSON.stringify({ load }));
  });
}

describe.each([
  ['Express', () => new ExpressAdapter()],
  ['Fastify', () => new FastifyAdapter({ https: mutualTls() })],
])('the Unix socket for same-host followers of a leader on %s with mutual TLS [needs OpenSSL]', (_, adapter) => {
  let pair: Pair;
  let socketPath: string;

  beforeAll(async () => {
    pair = await startPair({ adapter: adapter(), isTls: true, hasSecret: true });
    socketPath = processSocketOf(pair.leader.bootId);
  });

  it('serves a follower that authenticates with one of the leader’s accepted secrets', async () => {
    const response = await post({ port: pair.followerPort }, 'x'.repeat(90_000));

    expect(response).toEqual({ status: 201, body: { ranOn: 'a', length: 90_000, seesProof: false } });
  });

  it.each<[string, (bootId: string) => Record<string, string | undefined>]>([
    ['no proof of the secret', () => ({})],
    ["only a follower's header", (bootId) => ({ [colocatedHeader]: bootId })],
    ['another secret', (bootId) => ({ [socketProofHeader]: socketProofs(sharedSecret('x'.repeat(16)), bootId)[0] })],
    [
      'a proof of the secret that was made for another process',
      () => ({ [socketProofHeader]: socketProofs(sharedSecret(oldSecret), 'b')[0] }),
    ],
    ['an incomplete upgrade', () => ({ upgrade: 'quorumkit-stream/1' })],
  ])(
    'rejects a request that does not prove knowledge of the shared secret: a request with %s',
    async (_name, headersOf) => {
      const response = await post({ socketPath, headers: headersOf(pair.leader.bootId) });

      expect(response).toMatchObject({ status: 503, body: { detail: expect.stringContaining("the group's secret") } });
    },
  );

  it('closes a connection that requests an unknown protocol', async () => {
    const response = post({ socketPath, headers: { connection: 'Upgrade', upgrade: 'h2c' } });

    await expect(response).rejects.toMatchObject({ code: 'ECONNRESET' });
  });

  it('accepts an upgrade to a persistent connection whose handshake proves knowledge of the shared secret', async () => {
    const parties = { purpose: 'tests', host: 'a', caller: 'b' };
    const place = { baseUrl: 'http://127.0.0.1', path: '/stream', socketPath, openTimeoutMs: 30_000 };
    const caller = new StreamCaller({ ...place, secret: stream.secret, parties, now: () => 0 });

    const rejection = await caller.open();
    caller.close();

    expect(rejection).toBeUndefined();
  });
});

describe('the Unix socket that a leader without TLS opens for processes on its host', () => {
  it("accepts the leader's boot id in place of proof of the shared secret, as a follower without a key sends it, and rejects a request with neither", async () => {
    const { leader } = await startPair({ adapter: new ExpressAdapter(), isTls: false, hasSecret: true });
    const socketPath = processSocketOf(leader.bootId);

    const responses = [
      await post({ socketPath, headers: { [colocatedHeader]: leader.bootId } }),
      await post({ socketPath }),
    ];

    expect(responses.map(({ status }) => status)).toEqual([201, 503]);
  });
});

describe('a leader with TLS and no shared secret for peer authentication [needs OpenSSL]', () => {
  let pair: Pair;

  beforeAll(async () => {
    pair = await startPair({ adapter: new ExpressAdapter(), isTls: true, hasSecret: false });
  });

  it('opens no Unix socket for other processes on its host', async () => {
    expect(await isColocated(pair.leader.bootId)).toBe(false);
  });

  it('cannot be reached by a follower that announces the same address, because it opens no Unix socket, so the follower responds with 503', async () => {
    const responses = [await post({ port: pair.followerPort }), await post({ port: pair.followerPort })];

    expect(responses).toMatchObject(responses.map(() => ({ status: 503, body: { definite: true } })));
    expect(pair.warnings).toEqual([expect.stringContaining('several instances announce the same address')]);
  });
});
