// Jest's fake timers replace the globals, but not these modules.
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';

type Probe<Found> = () => Found | undefined | false | Promise<Found | undefined | false>;

/** Calls a probe until it returns neither `false` nor `undefined`, and resolves to that value. */
export interface Until {
  /** If it times out, the error quotes the condition's source. */
  (condition: () => boolean | Promise<boolean>): Promise<void>;
  (what: string, condition: () => boolean | Promise<boolean>, limitMs?: number): Promise<void>;
  <Found extends NonNullable<unknown>>(what: string, probe: Probe<Found>, limitMs?: number): Promise<Found>;
}

export interface PollingOptions {
  /** Make it long, so that broken code reaches it but a slow machine does not. */
  readonly limitMs?: number;
  /** The pause between two calls of the probe. */
  readonly everyMs?: number;
  /** Whether to call a probe again that has thrown. Its last error becomes the cause of the timeout. */
  readonly retriesErrors?: boolean;
  /** Returns lines to add to the message of a timeout, such as a log. */
  readonly details?: () => Iterable<string>;
}

/** Returns an `until` with other defaults. */
export function polling({ everyMs = 2, retriesErrors = false, details, ...defaults }: PollingOptions = {}): Until {
  async function until(
    what: string | Probe<unknown>,
    probe = what as Probe<unknown>,
    limitMs = defaults.limitMs ?? 30_000,
  ): Promise<unknown> {
    for (const deadline = performance.now() + limitMs; ; await sleep(everyMs)) {
      let failure: ErrorOptions | undefined;
      try {
        const found = (await probe()) ?? false;
        if (found !== false) return found;
      } catch (cause) {
        if (!retriesErrors) throw cause;
        failure = { cause };
      }
      if (performance.now() <= deadline) continue;
      const summary = `Timed out after ${limitMs / 1000} s waiting for: ${String(what)}`;
      throw new Error([summary, ...(details?.() ?? [])].join('\n'), failure);
    }
  }
  return until as Until;
}

/** Polls every 2 ms, for at most 30 s. */
export const until: Until = polling();
