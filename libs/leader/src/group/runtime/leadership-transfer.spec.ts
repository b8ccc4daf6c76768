import { describe, expect, it } from '@jest/globals';
import type { StateMachine } from '../replicated-log/state-machine.js';
import { InMemoryCluster } from '../../testing/in-memory-cluster.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { stopAfterTest } from '../../../test/manual-cluster.js';

const stableMs = 2000;

/** Starts a cluster in which r2 has just begun to lead and r3 has a higher priority. Each r2 hook takes `hookMs`. */
async function setUp({ hookMs = 0 } = {}) {
  const clock = new ManualClock(1000);
  const happened: string[] = [];
  const hook = (name: string) => async (): Promise<void> => {
    await new Promise<void>((resolve) => clock.setTimer(clock.now() + hookMs, resolve));
    happened.push(name);
  };
  const cluster = new InMemoryCluster<StateMachine>({
    stateMachine: () => ({ apply: () => undefined, snapshot: () => null, restore: () => undefined }),
    clock,
    tuning: { priorityTakeoverStableMs: stableMs },
    hooks: (id) => (id === 'r2' ? { elected: hook('elected'), deposed: hook('deposed') } : {}),
    observer: (id) => ({
      trace: ({ kind }) => {
        if (id === 'r2' && kind === 'transferStarted') happened.push('offered');
      },
    }),
  });
  stopAfterTest(cluster);
  await cluster.start();
  await clock.until(() => cluster.leader?.id === 'r3', 'r3 to lead');
  const transferred = cluster.member('r3').election.transferLeadership('r2');
  await clock.until(() => happened.includes('elected'), 'r2 to serve');
  await transferred;
  return { clock, cluster, happened };
}

describe('a leader with a follower of higher priority', () => {
  it('runs @OnDeposed before it starts the leadership transfer to that follower', async () => {
    const { clock, cluster, happened } = await setUp({ hookMs: 300 });

    await clock.until(() => cluster.leader?.id === 'r3', 'r3 to lead again');

    expect(happened).toEqual(['elected', 'deposed', 'offered']);
  });

  it('serves for the full priorityTakeoverStableMs before transferring leadership, however long @OnElected took', async () => {
    const { clock, cluster } = await setUp({ hookMs: stableMs + 500 });

    await clock.advance(stableMs - 200);

    expect(cluster.leader?.id).toBe('r2');
  });

  it.each([
    ['never receives the TimeoutNow request', 'timeoutNowRequest'],
    ['campaigns and cannot win', 'voteResponse'],
  ])(
    'retries the leadership transfer with exponential backoff if it fails because that follower %s',
    async (_, lost) => {
      const { clock, cluster, happened } = await setUp();
      cluster.network.filter = ({ to, message }) =>
        to !== 'r3' || (message.kind !== lost && message.kind !== 'preVoteResponse');

      await clock.advance(60_000);

      // With the backoff, the four transfers start after 2, 4, 8 and 16 s of stable contact with r3.
      expect(happened.filter((what) => what === 'offered')).toHaveLength(4);
    },
  );
});
