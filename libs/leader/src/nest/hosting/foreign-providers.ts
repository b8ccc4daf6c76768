import type { MetadataScanner } from '@nestjs/core';

// A provider can be any value. Some are proxies that throw outside a request, as in nestjs-cls, or that return a
// function for every property. These functions therefore read only prototypes and property descriptors, call no getter,
// and treat a provider that throws as one that has nothing of interest.

type Class = new (...args: never[]) => unknown;

/** A provider's class, and the methods that the class declares. */
export interface Declaration {
  readonly type: Class;
  readonly methods: ReadonlyMap<string, object>;
}

/** Returns a provider's class and methods, or undefined if it has no class or throws when it is inspected. */
export function declarationOf(provider: object, scanner: MetadataScanner): Declaration | undefined {
  return unlessItThrows(() => {
    const prototype = Object.getPrototypeOf(provider) as object | null;
    const type = dataPropertyOf(prototype, 'constructor');
    if (typeof type !== 'function') return undefined;
    const methods = scanner.getAllMethodNames(prototype).map((name) => [name, dataPropertyOf(prototype, name)]);
    return {
      type: type as Class,
      methods: new Map(methods.filter((entry): entry is [string, object] => typeof entry[1] === 'function')),
    };
  });
}

/**
 * Maps each provider to the first one in the list that is the same instance, or a proxy of the same instance. A proxy
 * hides its target, so this function defines a property through it, and deletes that before it returns. A provider that
 * rejects the property, such as a frozen one, maps to itself.
 */
export function firstOfEachInstance(providers: readonly object[]): ReadonlyMap<object, object> {
  const mark = Symbol('first provider');
  const firstOf = (provider: object): object | undefined => {
    if (!Object.hasOwn(provider, mark)) Reflect.defineProperty(provider, mark, { value: provider, configurable: true });
    return Object.getOwnPropertyDescriptor(provider, mark)?.value as object | undefined;
  };
  const found = new Map(providers.map((provider) => [provider, unlessItThrows(() => firstOf(provider)) ?? provider]));
  for (const provider of providers) unlessItThrows(() => Reflect.deleteProperty(provider, mark));
  return found;
}

/** Whether two providers may be proxies of one instance that {@link firstOfEachInstance} cannot mark. */
export function areIndistinguishable(one: object, other: object): boolean {
  const traitsOf = (provider: object): readonly unknown[] => [
    Object.getPrototypeOf(provider),
    ...Reflect.ownKeys(provider).flatMap((key) => [key, Object.getOwnPropertyDescriptor(provider, key)?.value]),
  ];
  const compare = (): boolean => {
    if (Object.isExtensible(one) || Object.isExtensible(other)) return false;
    const [a, b] = [traitsOf(one), traitsOf(other)];
    return a.length === b.length && a.every((trait, offset) => Object.is(trait, b[offset]));
  };
  return unlessItThrows(compare) ?? false;
}

export function hasMethods(provider: unknown, names: readonly string[]): boolean {
  return names.every((name) => typeof dataPropertyOf(provider, name) === 'function');
}

/** Returns the value of an own or inherited property. Returns undefined for an accessor. */
export function dataPropertyOf(provider: unknown, name: string): unknown {
  if (typeof provider !== 'object' || provider === null) return undefined;
  return unlessItThrows((): unknown => {
    const own = Object.getOwnPropertyDescriptor(provider, name);
    return own === undefined ? dataPropertyOf(Object.getPrototypeOf(provider), name) : own.value;
  });
}

function unlessItThrows<T>(inspect: () => T): T | undefined {
  try {
    return inspect();
  } catch {
    return undefined;
  }
}
