import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { hasPostgres, startPostgres, type TestServer, until } from '@toystore/harness';
import { Reminders, type ServerApplication, startApplication } from '../../../test/http/server-application.js';
import { postgres } from '../../engines/postgres/index.js';
import type { GroupSettings } from '../../group/options/group-settings.js';
import { FitToLead } from '../decorators/fit-to-lead.decorator.js';
import { ReplicatedStateMachine } from '../decorators/replicated-state-machine.decorator.js';
import { type GroupHealth, LeaderHealthIndicator } from './leader-health.js';

class Unfit {
  @FitToLead()
  isFit(): boolean {
    return false;
  }
}

@ReplicatedStateMachine()
class State {
  apply(): void {}
  snapshot(): null {
    return null;
  }
  restore(): void {}
}

function healthOf({ app }: ServerApplication): GroupHealth {
  return app.get(LeaderHealthIndicator).check()[0] as GroupHealth;
}

(hasPostgres ? describe : describe.skip)('readiness on PostgreSQL without a leader [needs a POSIX shell]', () => {
  let server: TestServer;
  let group: GroupSettings;
  let count = 0;
  // A call that times out makes a process unready.
  const callMs = 30_000;
  beforeAll(async () => void (server = await startPostgres()));
  afterAll(() => server.dispose());
  beforeEach(() => void (group = { name: `group${count++}`, engine: postgres(server.url) }));

  it.each([
    ['has lead: false', { lead: false }, []],
    ['is an observer', { observer: true, limits: { deadlineMs: 50 } }, []],
    ['is not fit to lead', {}, [Reminders, Unfit]],
  ])('a process that %s is ready before any worker has started', async (_, options, providers) => {
    const api = await startApplication({ ...group, ...options }, { providers });

    await until('readiness', () => healthOf(api).ready);

    expect(healthOf(api)).toMatchObject({ leader: null, hasQuorum: false, obstacle: null });
  });

  it("an API stays ready when its worker's lease expires", async () => {
    const engine = postgres(server.url, { leaseMs: 500, callMs });
    const worker = await startApplication({ ...group, engine }, { providers: [Reminders] });
    const api = await startApplication({ ...group, engine, lead: false });
    await until('a leader', () => healthOf(api).leader !== null);

    // The worker stops without giving up leadership, which the API cannot tell from a frozen process.
    await worker.group.stop();
    await until('the end of the lease', () => healthOf(api).leader === null);

    expect(healthOf(api).ready).toBe(true);
  });

  it('an API with a state machine is not ready, because its proposals need a leader', async () => {
    const engine = postgres(server.url, { callMs });
    const api = await startApplication({ ...group, engine, lead: false, auth: 'none' }, { providers: [State] });

    expect(healthOf(api)).toMatchObject({ ready: false, obstacle: { kind: 'noLeader' } });
  });

  it('an API is not ready while the database is down, whether it started before or during the outage', async () => {
    const earlier = await startApplication({ ...group, lead: false });
    await server.crash();
    const later = await startApplication({ ...group, lead: false });

    await until('the outage', () => [earlier, later].every((api) => healthOf(api).obstacle?.kind === 'logServer'));
    await server.restart();

    await until('the recovery', () => [earlier, later].every((api) => healthOf(api).ready));
  });
});
