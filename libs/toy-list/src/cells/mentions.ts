/** A state of a suffix automaton: a set of word sequences that end at the same positions of a text. */
interface State {
  /** The number of words in the longest of these sequences. */
  readonly length: number;
  /** The state of their longest suffix that also ends at other positions. */
  link: State | undefined;
  readonly next: Map<string | undefined, State>;
}

/** The names are scanned for values of this total length. An index needs far more memory, and rarely pays. */
const scannedLengthMax = 256;

/**
 * Returns a test of whether one of the names has an option value as whole words: `Kite - red, L` has the size L, and
 * `Lego` does not. All tests together take linear time in the lengths of the names and the values.
 */
export function mentionedIn(names: readonly string[]): (value: string) => boolean {
  let testedLength = 0;
  let start: State | undefined;
  return (value) => {
    testedLength += value.length + 1;
    if (testedLength <= scannedLengthMax) return names.some((name) => spaced(name).includes(spaced(value)));
    // `undefined` separates the names, because it equals no word.
    start ??= suffixAutomaton(names.flatMap((name) => [...wordsIn(name), undefined]));
    return wordsIn(value).reduce<State | undefined>((state, word) => state?.next.get(word), start) !== undefined;
  };
}

function spaced(text: string): string {
  return ` ${wordsIn(text).join(' ')} `;
}

function wordsIn(text: string): readonly string[] {
  return text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? text.split(' ');
}

/** Returns the start of an automaton that has a path for each contiguous sequence of the words. It takes linear time. */
function suffixAutomaton(words: readonly (string | undefined)[]): State {
  const start: State = { length: 0, link: undefined, next: new Map() };
  let last = start;
  for (const word of words) {
    const added: State = { length: last.length + 1, link: start, next: new Map() };
    let state: State | undefined = last;
    for (; state !== undefined && !state.next.has(word); state = state.link) state.next.set(word, added);
    last = added;
    const target = state?.next.get(word);
    if (state === undefined || target === undefined) continue;
    if (target.length === state.length + 1) {
      added.link = target;
      continue;
    }
    const shorter: State = { length: state.length + 1, link: target.link, next: new Map(target.next) };
    for (; state?.next.get(word) === target; state = state.link) state.next.set(word, shorter);
    target.link = added.link = shorter;
  }
  return start;
}
