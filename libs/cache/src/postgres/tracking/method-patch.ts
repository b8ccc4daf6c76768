import { replaceMethod } from '../../integrations/replace-method.js';

export type Call = (parameters: unknown[]) => unknown;
export type Around = (self: never, parameters: unknown[], call: Call) => unknown;

type Method = (this: object, ...parameters: unknown[]) => unknown;

interface Wrapper {
  readonly restore: () => void;
  /** How often a call has arrived on each of the objects that `observe` was given. */
  readonly arrivals: WeakMap<object, number>;
  /** Whether an observed call has ever arrived. */
  wasReached: boolean;
}

/**
 * Wraps one method of a prototype, and notices if other code drops the wrapper. An instrumentation does that when it
 * patches the method again from an original that it saved earlier. One that calls the wrapper stays outside of it.
 */
export class MethodPatch {
  private readonly methods: Record<string, Method | undefined>;
  private wrapper: Wrapper | undefined;
  /** The prototype's method when it was last known to call the wrapper. Undefined if no observed call uses it. */
  private verified: Method | undefined;

  constructor(
    prototype: object,
    private readonly name: string,
    private readonly around: Around,
  ) {
    this.methods = prototype as Record<string, Method | undefined>;
  }

  /** Whether the method has been replaced since the last observed call, so that calls may pass the wrapper by. */
  get isInDoubt(): boolean {
    return this.verified !== undefined && this.methods[this.name] !== this.verified;
  }

  /** Wraps the current method in place of any earlier wrapper. Returns false if it is missing or read-only. */
  apply(): boolean {
    const { methods, name, around } = this;
    this.remove();
    const original = methods[name];
    if (typeof original !== 'function') return false;
    const arrivals = new WeakMap<object, number>();
    const isActive = (): boolean => this.wrapper?.arrivals === arrivals;
    const method: Method = function (...parameters) {
      const call: Call = (given) => original.apply(this, given);
      const count = arrivals.get(this);
      if (count !== undefined) arrivals.set(this, count + 1);
      return isActive() ? around(this as never, parameters, call) : call(parameters);
    };
    const restore = replaceMethod(methods, name, method);
    if (restore !== undefined) this.wrapper = { restore, arrivals, wasReached: false };
    return restore !== undefined;
  }

  remove(): void {
    this.wrapper?.restore();
    this.wrapper = undefined;
  }

  /**
   * Call this before a call of the method on `self`, and its result after that call has succeeded. The result returns
   * true if the wrapper has been dropped, and then wraps the method again.
   */
  observe(self: object): (() => boolean) | undefined {
    const { methods, name, wrapper } = this;
    if (wrapper === undefined || !Object.prototype.isPrototypeOf.call(methods, self)) return undefined;
    const outermost = methods[name];
    const isInherited = Reflect.get(self, name) === outermost;
    const before = wrapper.arrivals.getOrInsert(self, 0);
    return () => {
      if (this.wrapper !== wrapper) return false;
      if (wrapper.arrivals.get(self) !== before) {
        wrapper.wasReached = true;
        this.verified = outermost;
        return false;
      }
      // A subclass may never call the prototype's method. Its calls then show nothing, and would add a wrapper each.
      if (!isInherited && !wrapper.wasReached) {
        this.verified = undefined;
        return false;
      }
      // If the method has become read-only, it stays in doubt.
      this.verified = this.apply() ? methods[name] : () => undefined;
      return true;
    };
  }
}
