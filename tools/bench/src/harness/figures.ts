/** Returns the quantile `q` (0 to 1) of the samples, or NaN if there are none. */
export function quantile(samples: readonly number[], q: number): number {
  if (samples.length === 0) return Number.NaN;
  const sorted = [...samples].sort((a, b) => a - b);
  const position = Math.min(sorted.length - 1, Math.max(0, Math.ceil(q * sorted.length) - 1));
  return sorted[position] as number;
}

/** The middle sample, or the mean of the two middle samples if their number is even. NaN without samples. */
export function median(samples: readonly number[]): number {
  const sorted = [...samples].sort((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? Number.NaN) + (sorted[Math.ceil(middle)] ?? Number.NaN)) / 2;
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

/** Divides each round's value by that of the same round in `to`, so that a slow period of the machine cancels out. */
export function ratiosByRound(rounds: readonly number[], { to }: { readonly to: readonly number[] }): number[] {
  if (rounds.length !== to.length)
    throw new RangeError(
      `Both series need the same number of rounds, but they have ${rounds.length} and ${to.length}.`,
    );
  return rounds.map((value, offset) => value / (to[offset] as number));
}

/** Formats the median, minimum and maximum of all samples, as in `0.91 (0.64–1.02)`. */
export function medianAndRange(samples: readonly number[], digits: number): string {
  const [middle, min, max] = [median(samples), quantile(samples, 0), quantile(samples, 1)];
  return `${middle.toFixed(digits)} (${min.toFixed(digits)}–${max.toFixed(digits)})`;
}

export function round(value: number, digits = 1): number {
  const factor = 10 ** digits;
  return Math.round(value * factor) / factor;
}

/** Formats the median and the quartiles, as in `1.9 (1.3–2.9)`. */
export function spread(samples: readonly number[]): string {
  const [low, middle, high] = [quantile(samples, 0.25), median(samples), quantile(samples, 0.75)].map((value) =>
    value.toFixed(2),
  );
  return `${middle} (${low}–${high})`;
}
