import { toneOf } from '../picture/log-row.js';
import { element } from '../picture/page-elements.js';
import { cellOf, type LogCell } from './log-grid.js';
import type { LogEntry, RunState } from './run-state.js';

/** Draws the replicas' logs as rows with one column per index, below a row of every entry that was ever committed. */
export function showLogs(
  table: HTMLElement,
  state: RunState,
  names: readonly string[],
  indexes: readonly number[],
): void {
  const committed = indexes.map((index) => {
    const entry = state.onceCommitted.get(index);
    return draw({ entry, isCommitted: true, wasCommitted: true, lacks: undefined });
  });
  const rows = names.map((name) => {
    const { role, process } = state.of(name);
    const sign = process === 'dead' ? ' ✕' : role === 'leader' ? ' ★' : '';
    const made = row(
      '',
      name + sign,
      indexes.map((index) => draw(cellOf(state, name, index))),
    );
    made.dataset['log'] = name;
    return made;
  });
  const heads = indexes.map((index) => Object.assign(element('th', '', String(index)), { scope: 'col' }));
  table.style.setProperty('--columns', String(indexes.length));
  table.replaceChildren(
    row('indexes', 'log index', heads),
    row('once-committed', 'ever committed', committed),
    ...rows,
  );
}

function row(className: string, name: string, cells: readonly HTMLElement[]): HTMLElement {
  return element('tr', className, Object.assign(element('th', '', name), { scope: 'row', title: name }), ...cells);
}

function draw({ entry, isCompacted, isCommitted, wasCommitted, lacks }: LogCell): HTMLElement {
  const cell = element('td', '', isCompacted === true ? '⋯' : '');
  if (isCompacted === true) cell.title = 'Not recorded, for example because a snapshot covers it';
  if (entry !== undefined) {
    const box = element('span', 'entry', element('b', '', entry.value ?? ''), element('small', '', `t${entry.term}`));
    box.dataset['tone'] = toneOf(entry.term);
    box.toggleAttribute('data-open', !isCommitted);
    box.toggleAttribute('data-once-committed', wasCommitted);
    box.title = `${nameOf(entry)}: ${isCommitted ? 'committed' : wasCommitted ? 'committed, but this replica does not know it' : 'not committed'}`;
    cell.append(box);
  }
  if (lacks !== undefined) cell.append(element('span', 'lacks', `lacks ${lacks.value ?? `t${lacks.term}`}`));
  return cell;
}

function nameOf({ index, term }: LogEntry): string {
  return `Entry ${index} of term ${term}`;
}
