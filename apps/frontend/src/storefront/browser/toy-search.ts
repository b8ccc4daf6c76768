/** The plain spelling of characters that Unicode does not decompose. Phones type curly quotes by default. */
const plainSpellings: Readonly<Record<string, string>> = {
  ß: 'ss',
  æ: 'ae',
  œ: 'oe',
  ø: 'o',
  ł: 'l',
  đ: 'd',
  ð: 'd',
  ħ: 'h',
  ı: 'i',
  ς: 'σ',
  '‘': "'",
  '’': "'",
  '“': '"',
  '”': '"',
};

function fold(text: string): string {
  return text
    .normalize('NFKD')
    .toLowerCase()
    .replace(/\p{Mn}/gu, '')
    .replace(/\P{ASCII}/gu, (character) => plainSpellings[character] ?? character);
}

/** Removes the punctuation within words. Between digits it stays, because 3-5 is not 35. */
function joined(folded: string): string {
  return folded.replace(/(?<=\p{L})[\p{Pd}'.]|[\p{Pd}'.](?=\p{L})/gu, '');
}

/** Matches a word of a query in a `joined` name. A hyphen after a letter also matches a space. */
function patternOf(folded: string): RegExp {
  const parts = folded.split(/(?<=\p{L})\p{Pd}/u).map((part) => joined(part).replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  return new RegExp(parts.join('\\s*'));
}

/** Finds toys by name, ignoring case, accents, and hyphens, apostrophes and dots within words. */
export class ToySearch<Toy extends { readonly name: string }> {
  private index: readonly { readonly toy: Toy; readonly folded: string; readonly plain: string }[] | undefined;

  constructor(private readonly toys: readonly Toy[]) {}

  /** Returns the toys whose names contain every word of the query. An exact match comes first. */
  find(query: string): readonly Toy[] {
    const phrase = fold(query).trim();
    if (phrase === '') return this.toys;
    const words = phrase.split(/\s+/).map((folded) => ({ folded, pattern: patternOf(folded) }));
    this.index ??= this.toys.map((toy) => ({ toy, folded: fold(toy.name), plain: joined(fold(toy.name)) }));
    return this.index
      .filter(({ folded, plain }) => words.every((word) => folded.includes(word.folded) || word.pattern.test(plain)))
      .sort(
        (a, b) =>
          Number(b.folded === phrase) - Number(a.folded === phrase) ||
          Number(b.plain === phrase) - Number(a.plain === phrase),
      )
      .map(({ toy }) => toy);
  }
}
