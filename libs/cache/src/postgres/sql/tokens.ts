/**
 * An SQL token. A `name` token is one or more identifiers joined by dots, and has `keyword` set if it is a single
 * unquoted identifier.
 */
export interface Token {
  readonly kind: 'name' | 'operator' | 'punctuation' | 'literal';
  readonly text: string;
  readonly qualifier?: string | undefined;
  readonly keyword?: string | undefined;
}

const escapedString = String.raw`'(?:[^'\\]|\\[^]|'')*'`;

/** The lexical structure of PostgreSQL (manual, section 4.1), with `standard_conforming_strings` on. */
const lexeme = new RegExp(
  [
    String.raw`(?<blank>[ \t\n\r\f\v]+|--[^\n\r]*)`,
    String.raw`(?<comment>/\*)`,
    String.raw`(?<unicodeName>[uU]&")`,
    String.raw`(?<literal>[eE]${escapedString}(?:\s*${escapedString})*|'[^']*'|\$\d+|\d+(?:\.\d*)?(?:[eE][-+]?\d+)?)`,
    String.raw`(?<dollarQuote>\$(?:[A-Za-z_\x80-\uffff][\w\x80-\uffff]*)?\$)`,
    String.raw`"(?<quoted>(?:[^"]|"")*)"`,
    String.raw`(?<word>[A-Za-z_\x80-\uffff][\w$\x80-\uffff]*)`,
    String.raw`(?<operator>(?:(?!--|/\*)[-+*/<>=~!@#%^&|\x60?])+)`,
    String.raw`(?<punctuation>[()[\],;:.])`,
  ].join('|'),
  'y',
);

/** Splits SQL text into tokens. Returns undefined for text that this lexer does not understand. */
export function tokensOf(sql: string): readonly Token[] | undefined {
  const tokens: Token[] = [];
  let offset = 0;
  while (offset < sql.length) {
    lexeme.lastIndex = offset;
    const found = lexeme.exec(sql)?.groups;
    if (found === undefined || found['unicodeName'] !== undefined) return undefined;
    offset = lexeme.lastIndex;
    const { comment, literal, dollarQuote, quoted, word, operator, punctuation } = found;
    if (comment !== undefined) offset = endOfComment(sql, offset);
    const start = offset;
    if (dollarQuote !== undefined) offset = endOfQuote(sql, offset, dollarQuote);
    if (offset < 0) return undefined;
    if (literal !== undefined) tokens.push({ kind: 'literal', text: literal });
    if (dollarQuote !== undefined)
      tokens.push({ kind: 'literal', text: sql.slice(start, offset - dollarQuote.length) });
    if (operator !== undefined) tokens.push({ kind: 'operator', text: operator });
    if (punctuation !== undefined) tokens.push({ kind: 'punctuation', text: punctuation });
    if (quoted !== undefined) pushName(tokens, quoted.replaceAll('""', '"'), undefined);
    if (word !== undefined) {
      const folded = word.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
      pushName(tokens, folded, folded);
    }
  }
  return tokens;
}

export function isPunctuation(token: Token | undefined, text: string): boolean {
  return token?.kind === 'punctuation' && token.text === text;
}

/** Copies a name. In V8, a substring keeps the whole SQL text in memory, and a `Statement` can outlive its text. */
export function detached(name: string): string {
  return Buffer.from(name).toString();
}

function pushName(tokens: Token[], text: string, keyword: string | undefined): void {
  if (!isPunctuation(tokens.at(-1), '.')) {
    // Any word can follow AS as a label, and is not a keyword there.
    const isLabel = tokens.at(-1)?.keyword === 'as';
    tokens.push({ kind: 'name', text, keyword: isLabel ? undefined : keyword });
    return;
  }
  tokens.pop();
  const qualifier = tokens.at(-1)?.kind === 'name' ? tokens.pop()?.text : '';
  tokens.push({ kind: 'name', text, qualifier });
}

/** Returns the offset after the end of a block comment, or -1 if it has no end. In PostgreSQL, block comments nest. */
function endOfComment(sql: string, start: number): number {
  const marks = /\/\*|\*\//g;
  marks.lastIndex = start;
  for (let depth = 1; depth > 0;) {
    const mark = marks.exec(sql)?.[0];
    if (mark === undefined) return -1;
    depth += mark === '/*' ? 1 : -1;
  }
  return marks.lastIndex;
}

function endOfQuote(sql: string, start: number, delimiter: string): number {
  const offset = sql.indexOf(delimiter, start);
  return offset < 0 ? -1 : offset + delimiter.length;
}
