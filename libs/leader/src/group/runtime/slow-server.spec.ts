import { describe, expect, it } from '@jest/globals';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { type EngineTimes, leaseLimitOf } from '../../engines/engine-options.js';
import { SharedLogReplica } from '../../engines/shared-log/shared-log-replica.js';
import { replicatedJobs } from '../../jobs/replicated-jobs.js';
import { type SharedLog, SharedLogRefusedError } from '../../log-store/shared-log.js';
import { sleep } from '../../primitives/clock.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { GroupElection } from '../election/group-election.js';
import { parseGroupOptions } from '../options/parse-group-options.js';
import { GroupReplica } from './group-replica.js';

/** Creates a member whose commits take 2 s. */
function createMember(times: EngineTimes, { openMs = 0, isRefused = false, needsStateAtStart = false } = {}) {
  const clock = new ManualClock();
  const open = async () => {
    await sleep(clock, openMs);
    if (isRefused) throw new SharedLogRefusedError('memory', ['fsync is off']);
  };
  const log = memoryEngine().open('main');
  const append: SharedLog['append'] = (...write) => sleep(clock, 2000).then(() => log.append(...write));
  const read: SharedLog['read'] = (...range) => sleep(clock, 1).then(() => log.read(...range));
  const engine = {
    ...memoryEngine(),
    leaseMs: 1000,
    leaseMsMax: leaseLimitOf(times),
    open: () => ({ ...log, open, append, read }),
  };
  const members = [{ id: 'a', url: 'http://a.invalid', priority: 1 }];
  const events: string[] = [];
  const replica = new GroupReplica(
    parseGroupOptions({ name: 'main', nodeId: 'a', members, dataDir: 'unused', auth: 'none', engine }, 1),
    { clock, engine: new SharedLogReplica({ engine, clock, bootId: 'boot', needsStateAtStart }, 'main') },
    {
      stateMachine: { apply: () => undefined, snapshot: () => null, restore: () => undefined },
      hooks: { elected: async () => void events.push('elected'), deposed: async () => void events.push('deposed') },
      observer: { serverAdvice: (message) => events.push(message) },
      onFatal: ({ message }) => events.push(message),
    },
    { state: replicatedJobs() },
  );
  return { clock, replica, events };
}

/** Starts such a member, and lets it run for 20 s. */
async function slowMember(times: EngineTimes = {}) {
  const { clock, replica, events } = createMember(times);
  await Promise.all([replica.start(), clock.advance(100)]);
  replica.allowServing();
  await clock.advance(20_000);
  return { clock, replica, events, election: new GroupElection(() => replica, 'main', 'a') };
}

describe('a member whose log server needs 2 s for a commit', () => {
  it('is elected once, and logs the commit time once', async () => {
    const { events } = await slowMember();

    expect(events.toSorted()).toEqual([expect.stringMatching(/slow \(2000 ms\).* to 10000 ms/), 'elected']);
  });

  it('loses its lengthened lease if the machine sleeps through it', async () => {
    const { clock, election } = await slowMember();
    expect(election.isLeader()).toBe(true);

    clock.epochOffsetMs += 10_000;

    expect(election.isLeader()).toBe(false);
  });

  it('gives up leadership although that takes longer than transferTimeoutMs', async () => {
    const { clock, election } = await slowMember();
    const verified = election.verifyLeader();
    await clock.advance(1);

    const outcome = Promise.all([verified, election.transferLeadership()]).catch((error: unknown) => error);
    await clock.advance(8000);

    expect(await outcome).not.toBeInstanceOf(Error);
  });

  it('names the measured time as the reason why it cannot lead with an explicit lease of 1 s', async () => {
    const { replica, events } = await slowMember({ leaseMs: 1000 });

    expect(events).toEqual([expect.stringContaining('Raise leaseMs')]);
    expect(replica.obstacle()).toEqual({ kind: 'noLeader', why: 'the log server is slow: a call has waited 2000 ms' });
    expect(replica.notLeader().message).toContain('2000 ms');
  });
});

describe('a member that needs a minute to open its log', () => {
  async function after10Seconds(settings = {}) {
    const member = createMember({}, { openMs: 60_000, ...settings });
    void member.replica.start().then(() => member.events.push('started'));
    await member.clock.advance(10_001);
    return member;
  }

  it('lets the application start after 10 s, names the cause, and joins in the background', async () => {
    const { clock, replica, events } = await after10Seconds();
    expect(events).toEqual(['started']);
    expect(JSON.stringify(replica.obstacle())).toContain('opening the log has taken over 10000 ms');

    replica.allowServing();
    await clock.advance(70_000);

    expect(events).toContain('elected');
  });

  it('still reports a server that could lose writes', async () => {
    const { clock, events } = await after10Seconds({ isRefused: true });

    await clock.advance(60_000);

    expect(events).toEqual(['started', expect.stringContaining('fsync is off')]);
  });

  it('makes a script wait for the state', async () => {
    const { clock, events } = await after10Seconds({ needsStateAtStart: true });
    expect(events).toEqual([]);

    await clock.advance(51_000);

    expect(events).toContain('started');
  });
});
