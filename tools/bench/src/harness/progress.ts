let benchmark: string | undefined;

/** Reports the start of a benchmark. The lines of its steps then begin with its name. */
export function reportBenchmark(name: string, offset: number, total: number): void {
  benchmark = name;
  reportStep('starting benchmark', offset, total);
}

/**
 * Reports on stderr that a step begins, if a benchmark has started. Call it between measured periods, because writing
 * to a terminal blocks the process.
 *
 * @param offset the number of steps that precede this one
 */
export function reportStep(step: string, offset: number, total: number): void {
  if (benchmark !== undefined) console.error(`${benchmark}: ${step} ${offset + 1} of ${total}`);
}

/** Iterates over `items`, and reports each one as a step just before the loop's body runs. */
export function* steps<T>(step: string, items: readonly T[]): Generator<T> {
  for (const [offset, item] of items.entries()) {
    reportStep(step, offset, items.length);
    yield item;
  }
}
