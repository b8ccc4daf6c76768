/** Maps each replacement that is no longer needed to the function that restores what it replaced. */
const retired = new WeakMap<object, () => void>();

/**
 * Replaces a method, and returns a function that restores it, or undefined if the method is read-only. Several caches
 * may restore one method in any order. A replacement that other code has wrapped stays in place, so it must then only
 * forward calls.
 */
export function replaceMethod(owner: object, name: string, replacement: object): (() => void) | undefined {
  const original: unknown = Reflect.get(owner, name);
  // A copy of an inherited method would hide later instrumentation of the base class.
  const isInherited = !Object.hasOwn(owner, name);
  if (!Reflect.set(owner, name, replacement)) return undefined;
  const removeRetired = (): void => retired.get(Reflect.get(owner, name) as object)?.();
  return () => {
    retired.set(replacement, () => {
      if (isInherited ? Reflect.deleteProperty(owner, name) : Reflect.set(owner, name, original)) removeRetired();
    });
    removeRetired();
  };
}
