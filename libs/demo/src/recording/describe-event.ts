import type { Happening } from './recording.js';

const processDescriptions = { running: 'runs again', paused: 'is paused', dead: 'dies' } as const;
const valueDescriptions = { cache: 'caches', stock: 'has in stock', order: 'records' } as const;

/** Returns the nodes that an event involves. For a message, the sender comes first. */
export function nodesOf(event: Happening): readonly string[] {
  if (event.kind === 'message' || event.kind === 'cut' || event.kind === 'mend') return [event.from, event.to];
  if (event.kind === 'broken' || event.kind === 'end') return [];
  return 'node' in event && event.node !== undefined ? [event.node] : [];
}

/**
 * Describes an event in one line, for both the page and the terminal. The result is unescaped plain text, and may come
 * from an untrusted file.
 */
export function describeEvent(event: Happening): string {
  switch (event.kind) {
    case 'message':
      return `${event.mark === undefined ? '' : `[${event.mark}] `}${event.from} → ${event.to}: ${event.text}${event.heardMs === null ? ' (not received)' : ''}`;
    case 'role':
      return `${event.node} is ${event.role} in term ${event.term}`;
    case 'vote':
      return `${event.node} votes for ${event.candidate === event.node ? 'itself' : event.candidate} in term ${event.term}`;
    case 'entries':
      return `${event.node} ${describeEntries(event.index, event.terms)}${event.values?.length ? `: ${event.values.join(', ')}` : ''}`;
    case 'commit':
      return `${event.node} commits up to entry ${event.index}`;
    case 'process':
      return `${event.node} ${processDescriptions[event.state]}`;
    case 'cut':
    case 'mend':
      return `The link ${event.from} ${event.oneWay ? '→' : '↔'} ${event.to} is ${event.kind === 'cut' ? 'cut' : 'restored'}`;
    case 'value':
      if (event.value === null) return `${event.node} drops ${event.key}`;
      return `${event.node} ${valueDescriptions[event.topic]} ${event.key}: ${event.value}`;
    case 'broken':
      return `Broken: ${event.promise}. ${event.text}`;
    case 'note':
    case 'end':
      return event.text;
  }
}

function describeEntries(index: number, terms: readonly number[]): string {
  if (terms.length === 0) return `loses its entries from ${index} on`;
  const which = terms.length === 1 ? `entry ${index}` : `entries ${index}–${index + terms.length - 1}`;
  const distinct = [...new Set(terms)];
  return `has ${which} of ${distinct.length === 1 ? 'term' : 'terms'} ${distinct.join(', ')}`;
}
