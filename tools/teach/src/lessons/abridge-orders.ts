import type { RecordedEvent } from '@toystore/demo/recording';
import type { Detail } from './small-world.js';

/**
 * Filters a recording down to the events on the order's request path. Replication events are included only if `detail`
 * requests them, and log changes only after the first narration (`note`) event, which ends the setup.
 */
export function abridgeOrders(events: readonly RecordedEvent[], detail?: Detail): readonly RecordedEvent[] {
  const opening = events.findIndex(({ kind }) => kind === 'note');
  const showsLog = detail === 'replication';
  return events.filter((event, offset) => {
    if (event.kind === 'message') return event.topic === 'order' || (showsLog && event.topic === 'entries');
    if (event.kind === 'entries' || event.kind === 'commit') {
      return showsLog && offset > opening && event.node !== 'catalog';
    }
    return event.kind === 'role' ? event.role !== 'pre-candidate' : event.kind !== 'vote';
  });
}
