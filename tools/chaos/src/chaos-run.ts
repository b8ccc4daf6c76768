import { toys } from '@toystore/harness';
import type { FaultMix } from './faults/fault-plan.js';
import { type LiveCampaign, type LiveOptions, type LiveVerdict, runLive } from './live-run.js';
import { shop } from './shopping/shopper.js';

export interface ChaosOptions extends LiveOptions, Omit<FaultMix, 'cutShare'>, Partial<Pick<FaultMix, 'cutShare'>> {
  readonly seconds: number;
  readonly shoppers: number;
  /** Called a few times per second while the shoppers run. */
  readonly onProgress?: (soFar: { readonly seconds: number; readonly acknowledged: number }) => void;
}

export interface ChaosReport extends LiveVerdict {
  readonly acknowledged: number;
  readonly refused: number;
  readonly unknown: number;
  readonly retries: number;
  readonly reads: number;
  readonly failedReads: number;
  readonly longestGapMs: number;
}

/** Runs shoppers that read and order random products for a fixed time, under faults. */
export async function runChaos(options: ChaosOptions): Promise<ChaosReport> {
  const campaign: LiveCampaign = {
    faults: { ...options, cutShare: options.cutShare ?? 0 },
    shoppers: (shopping, random) =>
      Array.from({ length: options.shoppers }, (_, id) =>
        shop({ ...shopping, id, random: random.split(), behaviour: { kind: 'browses', products: toys } }),
      ),
    isDone(seconds, { sales }) {
      options.onProgress?.({ seconds: Math.round(seconds), acknowledged: sales.length });
      return seconds >= options.seconds;
    },
  };
  const { verdict, journal } = await runLive(campaign, options);
  const count = (kind: string): number => journal.records.filter((record) => record.kind === kind).length;
  return {
    ...verdict,
    acknowledged: count('acknowledged'),
    refused: count('refused'),
    unknown: count('unknown'),
    retries: journal.retries,
    reads: journal.reads,
    failedReads: journal.failedReads,
    longestGapMs: Math.round(journal.longestGapMs()),
  };
}
