/** Whether the module is that of `@nestjs/observe`. Its store has the trace ID, and every traced method fetches it. */
export function isObserveModule(name: unknown): boolean {
  return name === 'ObserveModule';
}
