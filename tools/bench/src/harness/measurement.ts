import Table from 'cli-table3';

/** Selects the column of a measurement that `--charts` draws. */
export interface Chart {
  /** The name of the chart's file, without the extension. */
  readonly name: string;
  readonly title: string;
  readonly column: string;
  /** How many of the first columns make up the label of a bar. */
  readonly labelColumns: number;
}

export interface Measurement {
  readonly title: string;
  readonly conditions: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly (string | number)[])[];
  readonly goals: readonly { readonly goal: string; readonly measured: string; readonly met: boolean }[];
  readonly chart?: Chart;
}

export type Goal = Measurement['goals'][number];

export function printMeasurement(measurement: Measurement): string {
  const table = new Table({ head: [...measurement.columns], style: { head: [], border: [] } });
  for (const row of measurement.rows) table.push([...row]);
  const goals = measurement.goals.map((each) => `${each.met ? 'met   ' : 'MISSED'} ${each.goal}: ${each.measured}`);
  return [`\n${measurement.title}`, measurement.conditions, table.toString(), ...goals].join('\n');
}

export function measurementAsMarkdown({ title, conditions, columns, rows, goals }: Measurement): string {
  const line = (cells: readonly (string | number)[]): string => `| ${cells.join(' | ')} |`;
  const table = [line(columns), line(columns.map(() => '---')), ...rows.map(line)].join('\n');
  const verdicts = goals.map(({ goal, measured, met }) => `- ${met ? 'met' : '**missed**'}: ${goal} (${measured})`);
  return [`\n## ${title}`, conditions, table, verdicts.join('\n')].filter((part) => part !== '').join('\n\n');
}
