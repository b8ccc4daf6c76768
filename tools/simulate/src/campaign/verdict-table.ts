import Table from 'cli-table3';
import type { Counts, Verdict } from './campaign.js';

/** Formats the totals and the averages per simulation run. The averages show whether the runs tested anything. */
export function verdictTable({ totals, failures, elapsedMs, cpuSeconds }: Verdict): string {
  const { schedules, repeated, ...counts } = totals;
  const rowsOf = (sums: Counts, indent = ''): string[][] =>
    Object.entries(sums).flatMap(([name, sum]) => {
      const label = indent + name.replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
      if (typeof sum === 'object') return [[label, '', ''], ...rowsOf(sum, `${indent}  `)];
      return [[label, sum.toFixed(0), name.startsWith('longest') ? '' : (sum / schedules).toFixed(2)]];
    });
  const table = new Table({
    head: ['', 'total', 'per schedule'],
    colAligns: ['left', 'right', 'right'],
    style: { head: [], border: [], compact: true },
  });
  table.push(
    ['schedules', schedules, ''],
    ['failed', failures.length, ''],
    ['run twice', repeated, ''],
    ...rowsOf(counts),
    ['CPU seconds', cpuSeconds.toFixed(1), (cpuSeconds / Math.max(schedules, 1)).toFixed(4)],
    ['schedules per CPU second', (schedules / Math.max(cpuSeconds, 0.001)).toFixed(1), ''],
    ['seconds', (elapsedMs / 1000).toFixed(1), ''],
  );
  return table.toString();
}
