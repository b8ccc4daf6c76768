import type { MessageTrace } from '@toystore/contracts';

/** The number of colours that consecutive terms cycle through. */
const tones = 5;

/** The value of `data-tone` that colours an entry of this term. */
export function toneOf(term: number): string {
  return String(term % tones);
}

/** Shows the last entries of a replica's log, coloured by term. Uncommitted entries are drawn hollow. */
export function showLog(
  row: HTMLElement,
  { entries, commitIndex }: Pick<MessageTrace, 'entries' | 'commitIndex'>,
): void {
  const shown = JSON.stringify([entries, Math.min(commitIndex, entries.at(-1)?.index ?? 0)]);
  if (row.dataset['shown'] === shown) return;
  row.dataset['shown'] = shown;
  row.replaceChildren(
    ...entries.map(({ index, term }) => {
      const entry = document.createElement('i');
      entry.dataset['tone'] = toneOf(term);
      entry.dataset['term'] = String(term);
      entry.dataset['index'] = String(index);
      if (index > commitIndex) entry.dataset['open'] = '';
      entry.title = `Entry ${index} of term ${term}${index > commitIndex ? ', not committed' : ''}`;
      return entry;
    }),
  );
}
