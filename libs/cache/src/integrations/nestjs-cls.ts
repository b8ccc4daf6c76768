/** If the provider is the `ClsService` of nestjs-cls, returns a function that reads the current request's store. */
export function clsStoreReader(name: unknown, instance: unknown): (() => unknown) | undefined {
  return name === 'ClsService' ? () => (instance as { get(): unknown }).get() : undefined;
}
