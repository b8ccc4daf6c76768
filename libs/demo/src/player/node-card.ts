import type { RecordedNode } from '../recording/index.js';
import { showLog } from '../picture/log-row.js';
import { part, showText, showTexts } from '../picture/page-elements.js';
import type { NodeState } from './run-state.js';

const entriesShownMax = 6;
const valuesShownMax = 3;
const valueLabels = { cache: 'caches ', stock: 'stock of ', order: '' } as const;

export function showNode(card: HTMLElement, { name, kind }: RecordedNode, state: NodeState): void {
  const { process, role, term, vote, entries, commitIndex, cutFrom } = state;
  card.dataset['member'] = name;
  card.dataset['standing'] = statusOf(state);
  showText(part(card, '.member-name'), name);
  showText(part(card, '.badge'), process === 'running' ? (role ?? 'runs') : process);
  showTexts(part(card, '.member-facts'), [
    ...(term === undefined ? [] : [`term ${term}`]),
    ...(vote === undefined ? [] : [`voted for ${vote.candidate === name ? 'itself' : vote.candidate}`]),
    ...(cutFrom.size === 0 ? [] : [`✂ cannot reach ${[...cutFrom].join(', ')}`]),
  ]);
  // A replica's entries are omitted here, because the log table shows them.
  showLog(part(card, '.entries'), { entries: kind === 'replica' ? [] : entries.slice(-entriesShownMax), commitIndex });
  // A recording that includes the entries' commands omits no-op entries, so its last log index may not be the real one.
  // In that case the card shows no indexes.
  const showsIndexes = entries.at(-1)?.value === undefined;
  showTexts(part(card, '.log-facts'), [
    ...(showsIndexes && entries.length > 0 ? [`log ${entries.at(-1)?.index}`] : []),
    ...(showsIndexes && commitIndex > 0 ? [`committed ${commitIndex}`] : []),
    ...valueFacts(state),
  ]);
}

function statusOf({ process, role }: NodeState): string {
  if (process !== 'running') return 'dead';
  if (role === 'leader') return 'leads';
  return /candidate/i.test(role ?? '') ? 'campaigns' : 'follows';
}

function valueFacts({ values }: NodeState): readonly string[] {
  return (['stock', 'cache', 'order'] as const).flatMap((topic) => [
    ...[...values[topic]].slice(-valuesShownMax).map(([key, value]) => `${valueLabels[topic]}${key}: ${value}`),
    ...(values[topic].size > valuesShownMax ? [`and ${values[topic].size - valuesShownMax} more`] : []),
  ]);
}
