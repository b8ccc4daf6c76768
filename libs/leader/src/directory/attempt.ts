import { type Observable, type Subscription, filter, take } from 'rxjs';
import type { Clock, Timer } from '../primitives/clock.js';
import type { Attempt, Leader } from './directory-options.js';

/** The leader did not respond within the time limit of one attempt. It is not known whether the call had an effect. */
export class AttemptTimeoutError extends Error {
  override readonly name = 'AttemptTimeoutError';
  readonly code = 'ATTEMPT_TIMEOUT';
  readonly definite = false;

  constructor(
    readonly leader: string,
    readonly timeoutMs: number,
  ) {
    super(
      `Leader ${leader} did not respond within ${Math.round(timeoutMs)} ms. The call may or may not have had an effect.`,
    );
  }
}

export interface AttemptSettings {
  readonly clock: Clock;
  /** The time on `clock` at which the call to the leader is abandoned, even if the leader has not changed. */
  readonly deadline: number;
  /** The time at which a second attempt starts alongside the first. None starts at or after the deadline. */
  readonly repeatAt: number;
  /** Called when that second attempt starts, with an error that describes the first. */
  readonly onRepeat: (late: AttemptTimeoutError) => void;
  /** The time in ms after which a response counts as late. With 0, a response is never late. */
  readonly lateAfterMs: number;
  /**
   * Checks whether the called member is still the leader. It is called every `lateAfterMs` while there is no response.
   */
  readonly onLate: () => void;
  /** Emits the current leader on subscription, and then each change. */
  readonly leader$: Observable<Leader | undefined>;
  readonly signal: AbortSignal | undefined;
  readonly number: number;
  readonly indeterminateBefore: boolean;
}

/**
 * Calls `fn`. If the response is late, this function keeps waiting as long as no other leader is known. At `repeatAt`
 * it calls `fn` once more, and the first of the two outcomes counts. When another leader becomes known or the deadline
 * passes, the attempt is abandoned, even if `fn` ignores its abort signal.
 */
export async function runAttempt<T>(
  fn: (leader: Leader, attempt: Attempt) => Promise<T>,
  leader: Leader,
  settings: AttemptSettings,
): Promise<T> {
  const { clock, deadline, repeatAt, lateAfterMs, onLate, leader$, signal, number, indeterminateBefore } = settings;
  const startedAt = clock.now();
  const running = new Set<AbortController>();
  let isRepeated = false;
  let assumesNoOtherEffect = false;
  return new Promise<T>((resolve, reject) => {
    const giveUp = (reason: unknown): void => {
      end();
      for (const controller of running) controller.abort(reason);
      reject(reason as Error);
    };
    const aborted = (): void => giveUp(signal?.reason);
    const lateError = (): AttemptTimeoutError => new AttemptTimeoutError(leader.id, clock.now() - startedAt);
    const timeOut = (): void => giveUp(lateError());
    const repeat = (): void => {
      // An attempt that has read `indeterminateBefore: false` could report "no effect" while the second one has one.
      if (assumesNoOtherEffect) return timeOut();
      isRepeated = true;
      ending = clock.setTimer(deadline, timeOut);
      settings.onRepeat(lateError());
      run(number + 1).then(resolve, reject);
    };
    let ending = repeatAt < deadline ? clock.setTimer(repeatAt, repeat) : clock.setTimer(deadline, timeOut);
    let lateness: Timer | undefined;
    let succession: Subscription | undefined;
    const awaitLateness = (): void => {
      lateness = clock.setTimer(clock.now() + lateAfterMs, () => {
        awaitLateness();
        onLate();
        succession ??= leader$
          .pipe(
            filter((known) => known !== undefined && !isSame(known, leader)),
            // If another leader is already known, `leader$` emits before this subscription is assigned to `succession`,
            // so `end` cannot unsubscribe. `take(1)` ends the subscription in that case.
            take(1),
          )
          .subscribe(timeOut);
      });
    };
    const end = (): void => {
      ending.cancel();
      lateness?.cancel();
      succession?.unsubscribe();
      signal?.removeEventListener('abort', aborted);
    };
    if (signal?.aborted === true) return aborted();
    signal?.addEventListener('abort', aborted, { once: true });
    if (lateAfterMs > 0) awaitLateness();
    // The wrapper is async so that a synchronous exception from `fn` ends the attempt in the same way as a rejection.
    const run = async (ordinal: number): Promise<T> => {
      const controller = new AbortController();
      running.add(controller);
      try {
        return await fn(leader, {
          signal: controller.signal,
          deadline,
          number: ordinal,
          isRepeat: ordinal > number,
          get indeterminateBefore(): boolean {
            assumesNoOtherEffect = !indeterminateBefore && !isRepeated;
            return !assumesNoOtherEffect;
          },
        });
      } finally {
        end();
        running.delete(controller);
        for (const other of running) other.abort(lateError());
      }
    };
    run(number).then(resolve, reject);
  });
}

/** Whether both values identify the same member in the same term. */
export function isSame(left: Leader | undefined, right: Leader): boolean {
  return left !== undefined && left.id === right.id && left.term === right.term;
}
