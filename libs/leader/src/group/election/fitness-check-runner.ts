import { inspect } from 'node:util';
import { type Clock, within } from '../../primitives/clock.js';
import type { FitnessCheck } from './fitness.js';

/** The maximum number of concurrent calls of a `@FitToLead` method, including timed-out calls that still run. */
export const callsInFlightMax = 8;
/** The text of an error that a `@FitToLead` method throws is truncated to this length. */
const reasonCharactersMax = 500;

interface UnfitReason {
  readonly summary: string;
  /** The text of the error that the method has thrown, which anonymous clients must not see. */
  readonly error?: string;
}

/**
 * Calls one `@FitToLead` method and limits its concurrent calls, however many callers there are and however slow it is.
 *
 * A caller that arrives while a call is running and has not timed out shares that call's result. A method that never
 * settles is not called again once `callsInFlightMax` of its calls are pending.
 */
export class FitnessCheckRunner {
  private inTime: Promise<UnfitReason | undefined> | undefined;
  private inFlight = 0;

  constructor(
    private readonly check: FitnessCheck,
    private readonly settings: { readonly clock: Clock; readonly timeoutMs: number },
  ) {}

  /**
   * Resolves to the reason why this member should not lead, or to undefined if the check passed. Never rejects.
   *
   * With `fresh`, the `@FitToLead` method is called again even while it is running, up to `callsInFlightMax` calls.
   */
  unfitReason({ fresh }: { readonly fresh: boolean }): Promise<UnfitReason | undefined> {
    const mayBegin = this.inFlight < callsInFlightMax;
    if (this.inTime !== undefined && !(fresh && mayBegin)) return this.inTime;
    if (!mayBegin)
      return Promise.resolve({
        summary: `${this.check.name} is not called again until one of its ${this.inFlight} pending calls ends: add a timeout to the operations that it waits for`,
      });
    const result = this.begin().finally(() => {
      if (this.inTime === result) this.inTime = undefined;
    });
    this.inTime = result;
    return result;
  }

  private begin(): Promise<UnfitReason | undefined> {
    const { name, run } = this.check;
    const { clock, timeoutMs } = this.settings;
    this.inFlight++;
    const settled: Promise<UnfitReason | undefined> = Promise.resolve()
      .then(run)
      .then(
        (isFit) => (isFit ? undefined : { summary: `${name} returned false` }),
        (error: unknown) => ({ summary: `${name} failed`, error: reasonOf(error) }),
      )
      .finally(() => this.inFlight--);
    const late = (): UnfitReason => ({ summary: `${name} did not return within ${timeoutMs} ms` });
    return within(clock, clock.now() + timeoutMs, settled, late);
  }
}

// `String(error)` is not used, because it throws for an object without a prototype.
function reasonOf(error: unknown): string {
  const reason = error instanceof Error ? error.message : typeof error === 'string' ? error : inspect(error);
  return reason.length > reasonCharactersMax ? `${reason.slice(0, reasonCharactersMax)}…` : reason;
}
