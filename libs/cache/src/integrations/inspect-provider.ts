/**
 * Inspects one of the application's providers or values, and returns `fallback` if that throws. A proxy or a getter may
 * throw, as those of nestjs-cls do outside a request, and that must fail neither the startup nor a request.
 */
export function inspectProvider<T>(inspect: () => T, fallback: T): T {
  try {
    return inspect();
  } catch {
    return fallback;
  }
}

/** Returns the provider behind a proxy of `@nestjs/observe`, which runs getters on its target, or else the argument. */
export function targetOf<Provider extends object>(provider: Provider): Provider {
  const self = Symbol('self');
  Reflect.defineProperty(provider, self, {
    configurable: true,
    get(this: Provider): Provider {
      return this;
    },
  });
  const target = Reflect.get(provider, self) as Provider | undefined;
  Reflect.deleteProperty(provider, self);
  return target ?? provider;
}
