const used = new WeakSet<object>();

/**
 * A prototype that records each use of an `AbortSignal`. Every property of a signal is inherited, so every access
 * passes through this proxy.
 */
const watchingPrototype = new Proxy(Object.create(AbortSignal.prototype) as object, {
  get: (target, key, signal: object) => (used.add(signal), Reflect.get(target, key, signal) as unknown),
  set: (target, key, value, signal: object) => (used.add(signal), Reflect.set(target, key, value, signal)),
});

/**
 * False in Bun and Deno, whose built-in functions can react to an `AbortSignal` without reading its properties, so
 * `watchingPrototype` does not detect that use.
 */
const seesEveryUse = !('bun' in process.versions || 'deno' in process.versions);

/**
 * An abort signal that records whether the job has used it. A job method `(fence, signal, run)` may declare `signal`
 * only because it needs `run`. If it never uses the signal, an abort cannot have interrupted its work.
 */
export class WatchedSignal {
  readonly signal: AbortSignal;
  isAborted = false;
  reason: unknown;
  private readonly controller = new AbortController();

  /** @param isDeclared - Whether the job method declares the abort signal as a parameter. */
  constructor(isDeclared: boolean) {
    this.signal = this.controller.signal;
    Object.setPrototypeOf(this.signal, watchingPrototype);
    if (isDeclared && !seesEveryUse) used.add(this.signal);
  }

  get isUsed(): boolean {
    return used.has(this.signal);
  }

  abort(reason?: unknown): void {
    const { isUsed } = this;
    this.isAborted = true;
    this.controller.abort(reason);
    this.reason = this.signal.reason;
    if (!isUsed) used.delete(this.signal);
  }
}
