/** The plot's width in sampling intervals (ticks), and its height in SVG units. */
export const plotWidth = 300;
export const plotHeight = 100;

/** The range of the logarithmic latency axis. */
const latencyMs = { least: 2, most: 5_000 } as const;

/** Applies a moving average, because one sampling interval has so few orders that a difference of one is noise. */
export function smoothed(figures: readonly number[], reach = 3): readonly number[] {
  return figures.map((_, at) => {
    const around = figures.slice(Math.max(0, at - reach), at + reach + 1);
    return around.reduce((sum, figure) => sum + figure, 0) / around.length;
  });
}

/** Returns a round upper limit for an axis whose highest value is `most`. */
export function ceiling(most: number): number {
  const magnitude = 10 ** Math.floor(Math.log10(Math.max(1, most)));
  return ([1, 2, 3, 5, 10].find((step) => step * magnitude >= most) ?? 10) * magnitude;
}

export function latencyHeight(ms: number): number {
  const { least, most } = latencyMs;
  const share = Math.log(Math.min(most, Math.max(least, ms)) / least) / Math.log(most / least);
  return plotHeight * (1 - share);
}

/** Returns an SVG path through `heights`, with the latest at the right edge and a gap for each null. */
export function linePath(heights: readonly (number | null)[]): string {
  const left = plotWidth - heights.length + 1;
  let isDrawing = false;
  return heights
    .map((height, at) => {
      if (height === null) {
        isDrawing = false;
        return '';
      }
      const command = isDrawing ? 'L' : 'M';
      isDrawing = true;
      return `${command}${left + at} ${height.toFixed(1)}`;
    })
    .join('');
}

/** Returns an SVG path for the area below the line through `heights`. */
export function areaPath(heights: readonly number[]): string {
  if (heights.length === 0) return '';
  const left = plotWidth - heights.length + 1;
  return `${linePath(heights)}L${plotWidth} ${plotHeight}L${left} ${plotHeight}Z`;
}

export interface PlacedLabel {
  /** The left edge, as a fraction of the plot's width. */
  readonly left: number;
  readonly row: number;
}

/**
 * Places each label, from left to right, in the first row with room, and omits those that do not fit. Positions and
 * widths are fractions of the plot's width.
 */
export function placeLabels(
  labels: readonly { readonly at: number; readonly width: number }[],
  rows: number,
): readonly (PlacedLabel | undefined)[] {
  const takenTo = Array.from({ length: rows }, () => 0);
  return labels.map(({ at, width }) => {
    const left = Math.max(0, Math.min(at, 1 - width));
    const row = takenTo.findIndex((taken) => taken <= left);
    if (row < 0) return undefined;
    takenTo[row] = left + width;
    return { left, row };
  });
}
