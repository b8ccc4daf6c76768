import { setTimeout as sleep } from 'node:timers/promises';
import { Prng } from '@toystore/simulate/world/prng';
import { PriceFleet, type FleetOptions, type PriceInstance } from './price-fleet.js';
import { PriceTraffic } from './price-traffic.js';

export interface LiveOptions extends Pick<FleetOptions, 'engine' | 'size'> {
  readonly reads: number;
  readonly minutes: number;
  readonly seed: number;
}

export type LiveReport = PriceTraffic['counts'] & {
  readonly verdict: 'held' | 'stale' | 'void';
  readonly why: string;
  readonly faults: Readonly<Record<string, number>>;
};

interface FaultContext {
  readonly fleet: PriceFleet;
  readonly victim: PriceInstance;
  readonly random: Prng;
}

/** Sleeps for a random time, which may be shorter or longer than a lease. */
const sleepRandomly = (random: Prng) => sleep(random.integer(500, 4_500));

const faults: Readonly<Record<string, (context: FaultContext) => Promise<void>>> = {
  async killed({ fleet, victim }) {
    await fleet.kill(victim);
    await fleet.start(victim);
  },
  async paused({ victim, random }) {
    victim.process?.kill('SIGSTOP');
    await sleepRandomly(random);
    victim.process?.kill('SIGCONT');
  },
  async 'cut off'({ victim: { fromPeers, toLog }, random }) {
    for (const relay of [fromPeers, toLog]) relay?.partition();
    await sleepRandomly(random);
    for (const relay of [fromPeers, toLog]) relay?.heal();
  },
  /** Some instances can no longer reach the leader, while others still can. */
  async 'half of all links cut'({ fleet, random }) {
    for (const { fromPeers } of fleet.instances) fromPeers?.partition(() => random.chance(0.5));
    await sleepRandomly(random);
    for (const { fromPeers } of fleet.instances) fromPeers?.heal();
  },
};

/** Reads and writes prices while cycling through the faults. Every second cycle targets the leader. */
export function runLive(options: LiveOptions, progress: (line: string) => void): Promise<LiveReport> {
  return PriceFleet.during({ ...options, isPartitionable: true }, async (fleet) => {
    const random = new Prng(options.seed);
    const deadline = performance.now() + options.minutes * 60_000;
    const traffic = new PriceTraffic({ ports: fleet.ports, path: '/toys', depth: 100, writers: 4, writerPauseMs: 100 });
    const { counts } = traffic;
    const struck: Record<string, number> = {};
    const shouldContinue = () => counts.stale === 0 && performance.now() < deadline;
    try {
      for (let round = 0; counts.reads < options.reads && shouldContinue(); round += 1) {
        for (const [name, strike] of Object.entries(faults)) {
          const leader = round % 2 === 0 ? await fleet.leader() : undefined;
          await strike({ fleet, victim: leader ?? random.pick(fleet.instances), random });
          struck[name] = (struck[name] ?? 0) + 1;
          const { changes, hits } = counts;
          await fleet.untilAllCache();
          while (
            (counts.changes < changes + 40 || counts.hits < hits + Math.max(20_000, options.reads / 40)) &&
            shouldContinue()
          )
            await sleep(100);
          progress(
            `${name}${leader ? ' (leader)' : ''}: ${counts.reads} reads, ${counts.hits} hits, ${counts.stale} stale`,
          );
        }
      }
    } finally {
      await traffic.stop();
    }
    return { ...judge(traffic, options.reads), ...counts, faults: struck };
  });
}

/**
 * Returns the verdict of a run. A run with too few cache hits or writes is inconclusive, because an unused cache or
 * unchanging data can never be stale.
 */
export function judge(
  { counts, firstStale }: Pick<PriceTraffic, 'counts' | 'firstStale'>,
  readsMin: number,
): Pick<LiveReport, 'verdict' | 'why'> {
  if (firstStale !== undefined) return { verdict: 'stale', why: firstStale };
  if (counts.reads < readsMin) return { verdict: 'void', why: `the time limit was reached before ${readsMin} reads` };
  if (counts.hits < counts.reads / 2) return { verdict: 'void', why: 'fewer than half of the reads were hits' };
  if (counts.changes < 100) return { verdict: 'void', why: 'fewer than 100 writes were acknowledged' };
  return { verdict: 'held', why: 'no response contained data from before an acknowledged write' };
}
