import { describe, expect, it } from '@jest/globals';
import type { EngineHost } from '../../group/runtime/group-engine.js';
import { ManualClock } from '../../testing/manual-clock.js';
import type { SharedLogEngine, SharedLog } from '../../log-store/shared-log.js';
import { SharedLogReplica } from './shared-log-replica.js';

/** Creates a replica on a log whose `open` the test controls, and collects its reports about the log server. */
function replicaOn(log: Partial<SharedLog>) {
  const clock = new ManualClock();
  const engine: SharedLogEngine = {
    kind: 'sharedLog',
    server: 'a server',
    leaseMs: 1000,
    open: () => ({ close: () => Promise.resolve(), ...log }) as SharedLog,
  };
  const reported: (string | undefined)[] = [];
  let isStopped = false;
  const host = {
    observer: {
      serverHealth: (problem: string | undefined) => reported.push(problem),
      serverAdvice: (message: string) => reported.push(`advice: ${message}`),
    },
    opened: () => undefined,
    isStopped: () => isStopped,
  } as Partial<EngineHost> as EngineHost;
  const replica = new SharedLogReplica({ engine, clock, bootId: 'boot' }, 'jobs');
  return { replica, host, clock, told: reported, stop: () => void (isStopped = true) };
}

describe('a replica whose log server is unreachable at startup', () => {
  it('keeps retrying, and reports the problem once', async () => {
    let tries = 0;
    const {
      replica,
      host,
      clock,
      told: reported,
    } = replicaOn({
      open: () => Promise.reject(new Error(`refused, try ${++tries}`)),
    });

    await replica.open(host);
    await clock.advance(5_000);
    await replica.close();

    expect(tries).toBeGreaterThan(4);
    expect(reported).toEqual(['refused, try 1']);
  });

  it('reports again when the connection error changes, and reports the recovery', async () => {
    let problem: string | undefined = 'nobody listens';
    const {
      replica,
      host,
      clock,
      told: reported,
      stop,
    } = replicaOn({
      open: () => (problem === undefined ? Promise.resolve() : Promise.reject(new Error(problem))),
      loadSnapshot: () => Promise.resolve(undefined),
      read: () => Promise.resolve([]),
      advice: ['upgrade it'],
    });

    await replica.open(host);
    problem = 'the password is wrong';
    await clock.advance(15_000);
    problem = undefined;
    stop();
    await clock.advance(5_000);
    await replica.close();

    expect(reported).toEqual(['nobody listens', 'the password is wrong', undefined, 'advice: upgrade it']);
  });
});
