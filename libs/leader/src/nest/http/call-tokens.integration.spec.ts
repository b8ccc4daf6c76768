import { describe, expect, it } from '@jest/globals';
import { ForbiddenException } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { until } from '@toystore/harness';
import { afterTest } from '../../../test/after-test.js';
import { lengthenCallTimeouts } from '../../../test/http/long-call-timeouts.js';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { type RecordedAddress, recordedAddress } from '../../../test/http/recorded-address.js';
import { type ServerApplication, createApplication } from '../../../test/http/server-application.js';
import type { GroupSettings } from '../../group/options/group-settings.js';
import type { SharedLogEngine } from '../../log-store/shared-log.js';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import { sharedSecret } from '../../wire/signing/shared-secret.js';
import { ReplicatedStateMachine } from '../decorators/replicated-state-machine.decorator.js';
import type { HostedGroup } from '../hosting/hosted-group.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { LeaderModule } from '../leader.module.js';

@ReplicatedStateMachine()
class State {
  readonly commands = 2;
  apply(): string {
    return 'applied';
  }
  snapshot(): null {
    return null;
  }
  restore(): void {}
}

const [secret, otherSecret] = ['the-secret-of-this-test', 'the-next-secret-of-this-test'];
const auth = sharedSecret(secret);
/** Like a member of 0.11.0, one with this authenticator records no call ID, and accepts only the secret. */
const custom: CallAuthenticator = { ...auth, verify: (call) => auth.verify?.(call) };
const loginGuard = { canActivate: () => Promise.reject(new ForbiddenException()) };

type Settings = Partial<GroupSettings> & { readonly engine: SharedLogEngine };

/** Starts a member with a global login guard behind `address`. */
async function startAt(address: RecordedAddress, nodeId: string, settings: Settings): Promise<ServerApplication> {
  const group = { name: 'main', nodeId, auth, members: [{ id: nodeId, url: address.url }], ...settings };
  const application = await createApplication([group], { providers: [State] });
  application.app.useGlobalGuards(loginGuard);
  address.target = application.url;
  await application.listen();
  await until(`${nodeId} knows the leader`, () => application.group.election.state().leader);
  return application;
}

/** Starts an application without HTTP that has the URL of `address`. */
async function startScript({ url }: RecordedAddress, settings: Settings): Promise<HostedGroup> {
  const groups = [{ name: 'main', auth, members: [{ id: 'script', url }], ...settings }];
  const root = { module: class {}, imports: [LeaderModule.forRoot({ groups, metrics: false })], providers: [State] };
  const script = await NestFactory.createApplicationContext(root, { logger: false });
  afterTest(() => script.close());
  return script.get(LeaderGroups).find() as HostedGroup;
}

function served({ calls }: RecordedAddress, route: string): Promise<unknown> {
  return until(`${route} is served`, () => calls.some((call) => call.route === route && call.status === 200));
}

function credentialsAt({ calls }: RecordedAddress): string[] {
  return [...new Set(calls.flatMap(({ headers }) => headers['x-leader-secret'] ?? []))];
}

function hasSeenSecret({ calls }: RecordedAddress): boolean {
  return [secret, otherSecret].some((each) => JSON.stringify(calls).includes(each));
}

async function statusWith({ url }: ServerApplication, credential: string): Promise<number> {
  return (await fetch(`${url}/leader/status`, { headers: { 'x-leader-secret': credential } })).status;
}

/** Resolves when the status of every other listed member is served. A single call may time out on a busy machine. */
function reachesAll({ group }: ServerApplication): Promise<unknown> {
  return until('all members respond', async () => (await group.commandsOfAll()) === 2);
}

async function setUp() {
  const [a, b] = [await recordedAddress(), await recordedAddress()];
  const members = [
    { id: 'a', url: a.url, priority: 2 },
    { id: 'b', url: b.url },
  ];
  const engine = memoryEngine();
  return { a, b, engine, listed: { engine, members } };
}

describe('a call between the members of a group on a server', () => {
  it.each<[string, CallAuthenticator, CallAuthenticator]>([
    ['one secret', auth, auth],
    ['a rotation', sharedSecret(secret, { second: otherSecret }), sharedSecret(otherSecret, { second: secret })],
  ])('carries nothing that another process accepts, with %s', async (_, leaderAuth, otherAuth) => {
    lengthenCallTimeouts();
    const { a, b, engine } = await setUp();
    const leader = await startAt(a, 'a', { engine, auth: leaderAuth });
    const follower = await startAt(b, 'b', { engine, auth: otherAuth });

    const script = await startScript(b, { engine, auth: otherAuth });
    const { result } = await script.log.propose('command');
    const { term } = follower.group.election.state();
    const caller = follower.app
      .get(LeaderGroups)
      .memberStreams.callerOf(follower.group, '/', { id: 'a', url: a.url, term });
    afterTest(() => caller.close());
    const posted = await caller.call(Buffer.alloc(0));
    for (const route of ['GET /leader/status', 'POST /leader/measurements']) await served(a, route);
    for (const route of ['GET /leader/fitness', 'POST /leader/measurements']) await served(b, route);

    expect([script.isObserver, result, posted.kind]).toEqual([true, 'applied', 'absent']);
    expect([a, b].map(hasSeenSecret)).toEqual([false, false]);
    for (const credential of credentialsAt(a)) expect(await statusWith(follower, credential)).toBe(401);
    for (const credential of credentialsAt(b)) expect(await statusWith(leader, credential)).toBe(401);
    expect(await statusWith(leader, secret)).toBe(200);
  });

  it.each([401, 404, 200])(
    'gives a stranger that responds with %d nothing that the next member at its address accepts',
    async (status) => {
      const { a, b, listed } = await setUp();
      const leader = await startAt(a, 'a', listed);
      await (await startAt(b, 'b', listed)).app.close();
      b.target = (_, response) => response.writeHead(status, { 'www-authenticate': 'Quorumkit realm="leader"' }).end();
      b.calls.length = 0;

      const withStranger = [await leader.group.commandsOfAll(), await leader.group.commandsOfAll()];
      const captured = credentialsAt(b);
      const next = await startAt(b, 'b', listed);

      await reachesAll(leader);
      expect(withStranger).toEqual([0, 0]);
      expect(captured).not.toEqual([]);
      for (const credential of captured)
        expect([await statusWith(leader, credential), await statusWith(next, credential)]).toEqual([401, 401]);
    },
  );

  it("is not sent to an address that only a peer's response names", async () => {
    const { a, b, engine } = await setUp();
    const named = await recordedAddress();
    await startAt(a, 'a', { engine });
    await startAt(await recordedAddress(), 'c', { engine });
    const peers = [{ id: 'b', url: b.url }, ...['c', 'd'].map((id) => ({ id, url: named.url }))];
    const measurements = { id: 'a', url: a.url, canLead: false, priority: 1, peers };
    const { group } = await startAt(b, 'b', { engine });

    a.target = (_, response) => response.end(JSON.stringify(measurements));
    await until('the follower has adopted the addresses', () => group.replica?.placement?.own().peers.length === 3);
    const count = (): number => a.calls.filter(({ route }) => route === 'POST /leader/measurements').length;
    const before = count();
    await until('both followers have called again', () => count() >= before + 2);

    expect(named.calls).toEqual([]);
  });

  it("gives nothing to a stranger at a worker's own URL", async () => {
    const { a, b, engine } = await setUp();
    await startAt(a, 'a', { engine });

    const worker = await startScript(b, { engine });

    expect([worker.isObserver, b.calls.length > 0, credentialsAt(b)]).toEqual([false, true, []]);
  });

  it('is accepted by any of the workers on one port', async () => {
    lengthenCallTimeouts();
    const { a, b, listed, engine } = await setUp();
    const leader = await startAt(a, 'a', listed);
    const workers = [await startAt(b, 'b', listed), await startAt(b, 'other', { engine })];

    for (const worker of workers) {
      b.target = worker.url;
      const script = await startScript(b, { engine });

      expect(script.isObserver).toBe(true);
    }
    b.target = workers[0]?.url ?? '';

    await reachesAll(leader);
    expect(hasSeenSecret(b)).toBe(false);
  });

  it('reaches a listed member that spells its own URL differently', async () => {
    const { a, b, listed, engine } = await setUp();
    const leader = await startAt(a, 'a', listed);
    b.target = (await startAt(await recordedAddress(), 'b', { engine })).url;

    await reachesAll(leader);
    expect(hasSeenSecret(b)).toBe(false);
  });

  it('carries the secret to a follower that has recorded no ID, until it is replaced by one that has', async () => {
    const { a, b, listed } = await setUp();
    const leader = await startAt(a, 'a', listed);
    const older = await startAt(b, 'b', { ...listed, auth: custom });
    await Promise.all([leader, older].map(reachesAll));
    const before = credentialsAt(b);

    await older.app.close();
    await startAt(b, 'b', listed);
    await reachesAll(leader);

    expect(before).toEqual([secret]);
    expect(b.calls.at(-1)?.headers['x-leader-secret']).toMatch(/^tokens /);
  });

  it('carries the secret to a leader that has recorded no ID, although its predecessor at that address has', async () => {
    const { a, b, engine } = await setUp();
    await (await startAt(a, 'a', { engine })).app.close();
    await startAt(a, 'a', { engine, auth: custom });

    const script = await startScript(b, { engine, observer: true });

    expect((await script.log.propose('command')).result).toBe('applied');
  });
});
