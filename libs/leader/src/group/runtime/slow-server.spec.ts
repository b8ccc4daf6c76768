import { describe, expect, it } from '@jest/globals';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { type EngineTimes, leaseLimitOf } from '../../engines/engine-options.js';
import { SharedLogReplica } from '../../engines/shared-log/shared-log-replica.js';
import { replicatedJobs } from '../../jobs/replicated-jobs.js';
import type { SharedLog } from '../../log-store/shared-log.js';
import { sleep } from '../../primitives/clock.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { GroupElection } from '../election/group-election.js';
import { parseGroupOptions } from '../options/parse-group-options.js';
import { GroupReplica } from './group-replica.js';

/** Starts a member whose commits take 2 s, and lets it run for 20 s. */
async function slowMember(times: EngineTimes = {}) {
  const clock = new ManualClock();
  const log = memoryEngine().open('main');
  const append: SharedLog['append'] = (...write) => sleep(clock, 2000).then(() => log.append(...write));
  const read: SharedLog['read'] = (...range) => sleep(clock, 1).then(() => log.read(...range));
  const engine = {
    ...memoryEngine(),
    leaseMs: 1000,
    leaseMsMax: leaseLimitOf(times),
    open: () => ({ ...log, append, read }),
  };
  const members = [{ id: 'a', url: 'http://a.invalid', priority: 1 }];
  const events: string[] = [];
  const replica = new GroupReplica(
    parseGroupOptions({ name: 'main', nodeId: 'a', members, dataDir: 'unused', auth: 'none', engine }, 1),
    { clock, engine: new SharedLogReplica({ engine, clock, bootId: 'boot' }, 'main') },
    {
      stateMachine: { apply: () => undefined, snapshot: () => null, restore: () => undefined },
      hooks: { elected: async () => void events.push('elected'), deposed: async () => void events.push('deposed') },
      observer: { serverAdvice: (message) => events.push(message) },
      onFatal: ({ message }) => events.push(message),
    },
    { state: replicatedJobs() },
  );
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
