/**
 * Inspects one of the application's providers, guards or interceptors, and returns `fallback` if that throws. A proxy or
 * a getter may throw outside a request, as in nestjs-cls, and that must not stop the application from starting.
 */
export function inspectProvider<T>(inspect: () => T, fallback: T): T {
  try {
    return inspect();
  } catch {
    return fallback;
  }
}
