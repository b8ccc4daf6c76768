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

/** Finds toys by name, ignoring case and accents. */
export class ToySearch<Toy extends { readonly name: string }> {
  private index: readonly { readonly toy: Toy; readonly folded: string }[] | undefined;

  constructor(private readonly toys: readonly Toy[]) {}

  /** Returns the toys whose names contain every word of the query. An exact match comes first. */
  find(query: string): readonly Toy[] {
    const phrase = fold(query).trim();
    if (phrase === '') return this.toys;
    const words = phrase.split(/\s+/);
    this.index ??= this.toys.map((toy) => ({ toy, folded: fold(toy.name) }));
    return this.index
      .filter(({ folded }) => words.every((word) => folded.includes(word)))
      .sort((a, b) => Number(b.folded === phrase) - Number(a.folded === phrase))
      .map(({ toy }) => toy);
  }
}
