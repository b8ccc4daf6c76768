/** Ticks that a plot is wide, and units that it is high. */
export const plotWidth = 300;
export const plotHeight = 100;

/** The edges of the latency plot; ten times as long is one step higher. */
const latencyMs = { least: 2, most: 5_000 } as const;

/** Each figure as the mean of those around it: of a few orders a tick one more or less is no news. */
export function smoothed(figures: readonly number[], reach = 3): readonly number[] {
  return figures.map((_, at) => {
    const around = figures.slice(Math.max(0, at - reach), at + reach + 1);
    return around.reduce((sum, figure) => sum + figure, 0) / around.length;
  });
}

/** The least round number above all figures. */
export function ceiling(most: number): number {
  const magnitude = 10 ** Math.floor(Math.log10(Math.max(1, most)));
  return ([1, 2, 3, 5, 10].find((step) => step * magnitude >= most) ?? 10) * magnitude;
}

export function latencyHeight(ms: number): number {
  const { least, most } = latencyMs;
  const share = Math.log(Math.min(most, Math.max(least, ms)) / least) / Math.log(most / least);
  return plotHeight * (1 - share);
}

/** A line through heights, the latest at the right edge; it has gaps where there is none. */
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

/** The same, filled down to the ground. */
export function areaPath(heights: readonly number[]): string {
  if (heights.length === 0) return '';
  const left = plotWidth - heights.length + 1;
  return `${linePath(heights)}L${plotWidth} ${plotHeight}L${left} ${plotHeight}Z`;
}

export interface PlacedLabel {
  /** Left edge, as a share of the width. */
  readonly left: number;
  readonly row: number;
}

/** Puts labels, from left to right, into the first row that has room; shares of the width. Those without room are left out. */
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
