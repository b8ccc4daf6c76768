import type { Fault } from './fault-plan.js';

/** An injected fault and the processes that it affected. Times are `performance.now()`. */
export interface Outage {
  readonly fault: Fault;
  readonly names: readonly string[];
  /** For a network partition, the processes on the other side from those in `names`. */
  readonly counterparts: readonly string[];
  readonly fromMs: number;
  /** When all affected processes were ready again. */
  readonly untilMs: number;
}

/** One line of the report: `12.3 s: catalog partitioned from frontend-2, from-victim, 4.1 s`. */
export function describeOutage({ fault, names, counterparts, fromMs }: Outage, startMs: number): string {
  const at = `${((fromMs - startMs) / 1000).toFixed(1)} s: ${names.join(', ')}`;
  const long = `${(fault.downMs / 1000).toFixed(1)} s`;
  switch (fault.kind) {
    case 'kill':
      return `${at} killed for ${long}`;
    case 'pause':
      return `${at} paused for ${long}`;
    case 'suffer':
      return `${at} has the fault ${JSON.stringify(fault.ailment)} for ${long}`;
    case 'cut':
      return `${at} partitioned from ${counterparts.join(', ')} (${fault.loss}${fault.refuse ? ', refused' : ''}) for ${long}`;
  }
}
