import { inspect } from 'node:util';

const used = new WeakSet<object>();

/**
 * A prototype that records each use of an `AbortSignal`. It watches only the properties that reveal an abort, and hides
 * them from enumeration and inspection, so that code which copies or logs a signal does not read them.
 */
const watchingPrototype = Object.create(AbortSignal.prototype, {
  [inspect.custom]: { value: () => '[AbortSignal]' },
}) as object;
for (const key of ['aborted', 'reason', 'throwIfAborted', 'onabort', 'addEventListener'])
  Object.defineProperty(watchingPrototype, key, {
    get(this: object): unknown {
      used.add(this);
      return Reflect.get(AbortSignal.prototype, key, this);
    },
    set(this: object, value: unknown): void {
      used.add(this);
      Reflect.set(AbortSignal.prototype, key, value, this);
    },
  });

/** Records each read of the signal's internal state, which `AbortSignal.any` reads instead of its properties. */
function watchState(signal: AbortSignal): void {
  for (const key of Object.getOwnPropertySymbols(signal)) {
    let value: unknown = Reflect.get(signal, key);
    Object.defineProperty(signal, key, {
      enumerable: false,
      get: () => (used.add(signal), value),
      set: (next: unknown) => (value = next),
    });
  }
}

/**
 * False in Bun and Deno, whose built-in functions can react to an `AbortSignal` without reading its properties, so
 * `watchingPrototype` does not detect that use.
 */
const seesEveryUse = !('bun' in process.versions || 'deno' in process.versions);

/** An abort signal that records whether the job has used it. If it has not, an abort cannot have interrupted its work. */
export class WatchedSignal {
  isAborted = false;
  reason: unknown;
  private readonly controller = new AbortController();

  constructor() {
    Object.setPrototypeOf(this.controller.signal, watchingPrototype);
    watchState(this.controller.signal);
  }

  get isUsed(): boolean {
    return used.has(this.controller.signal);
  }

  /** Returns the signal, for the job's method. */
  handOut(): AbortSignal {
    if (!seesEveryUse) used.add(this.controller.signal);
    return this.controller.signal;
  }

  abort(reason?: unknown): void {
    const { isUsed, controller } = this;
    this.isAborted = true;
    controller.abort(reason);
    this.reason = controller.signal.reason;
    if (!isUsed) used.delete(controller.signal);
  }
}
