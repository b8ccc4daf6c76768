import type { TrafficMark, TrafficView } from '@toystore/contracts';

/** A gap shorter than this is the normal interval between two orders, not an outage. */
const outageMsMin = 50;

/** Describes how long no order was acknowledged after an injected fault. The text is empty for a negligible gap. */
export function describeOutage({ silentMs, isSilent }: Pick<TrafficMark, 'silentMs' | 'isSilent'>): string {
  if (silentMs === null || silentMs < outageMsMin) return '';
  return `${seconds(silentMs)}${isSilent ? ' …' : ''}`;
}

export interface Verdict {
  readonly tone: 'good' | 'unfinished' | 'bad';
  readonly text: string;
}

/** Describes the latest check. If the shoppers have stopped without a `whole` check, that check could not finish. */
export function verdictOf({ state, check }: Pick<TrafficView, 'state' | 'check'>): Verdict {
  if (check === null) return { tone: 'good', text: '' };
  const { kind, checked, lost, doubled, ok } = check;
  const found = `${lost} lost, ${doubled} duplicated, checked ${checked.toLocaleString('en')}`;
  if (!ok) return { tone: 'bad', text: lost + doubled > 0 ? found : 'A guarantee was violated.' };
  if (kind === 'whole') return { tone: 'good', text: `${found}, on every running replica` };
  return state === 'idle'
    ? { tone: 'unfinished', text: 'The final check could not finish. “Verify everything” in the tour repeats it.' }
    : { tone: 'good', text: found };
}

export interface TrafficFigure {
  readonly name: string;
  readonly value: string;
  /** An explanation of the displayed statistic: its technical name, or how it is counted. */
  readonly term: string;
}

export function trafficFigures({ orders, reads, tickMs, p50Ms, p99Ms, totals }: TrafficView): readonly TrafficFigure[] {
  const lastSecond = (counts: readonly number[]): string =>
    String(counts.slice(-1_000 / tickMs).reduce((sum, count) => sum + count, 0));
  const took = (ms: number | null | undefined): string =>
    ms === null || ms === undefined ? '–' : ms < 1_000 ? `${Math.round(ms)} ms` : seconds(ms);
  return [
    { name: 'orders/s', value: lastSecond(orders), term: 'Acknowledged in the last second' },
    { name: 'product reads/s', value: lastSecond(reads), term: 'GET /products/… requests served in the last second' },
    {
      name: 'p50 latency',
      value: took(p50Ms.at(-1)),
      term: 'The median order latency in the last second',
    },
    { name: 'p99 latency', value: took(p99Ms.at(-1)), term: 'The 99th percentile of order latency in the last second' },
    {
      name: 'longest order gap',
      value: seconds(totals.longestSilenceMs),
      term: 'The longest time without an acknowledged order while the shoppers were running',
    },
  ];
}

function seconds(ms: number): string {
  return ms < 10_000 ? `${(ms / 1_000).toFixed(2)} s` : `${Math.round(ms / 1_000)} s`;
}
