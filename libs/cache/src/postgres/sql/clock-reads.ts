import { clockCalls } from './catalog-queries.js';
import { isPunctuation, type Token } from './tokens.js';

/** A function, keyword or literal with which a statement may read the clock. */
export interface ClockRead {
  readonly name: string;
  /** The column that a literal such as `'today'` is compared with. If that column holds text, so does the literal. */
  readonly comparedWith?: string | undefined;
}

const words = (list: string): ReadonlySet<string | undefined> => new Set(list.split(' '));
const clockKeywords = words('current_date current_time current_timestamp localtime localtimestamp');
const clockWord = /\b(now|today|tomorrow|yesterday)\b/i;
/** Matches text that no date, time or range contains, apart from the name of a time zone. */
const otherText = /[!?%]|\b(?!(now|today|tomorrow|yesterday|infinity|allballs|zulu|at|[ap]m|z|utc|gmt)\b)[a-z]/i;
const zoneName = /\b\w+(\/[\w-]+)+|\b[A-Z]{2,3}T\b/g;
/** Operators and keywords whose right operand is always text. */
const textOperators = words('like ilike ~ ~* !~ !~* ->> -> #> #>> ?');
const equalities = words('= <> !=');
/** Keywords that bind less tightly than a comparison. All of them are reserved, so none can name a type. */
const delimiters = words('select where on and or not when then having from group order limit offset union');

/**
 * Finds where a command may read the clock. It may list too much, but never too little.
 *
 * @param hasDerivedColumns - Whether the command may give columns names of its own, as a subquery in FROM does.
 */
export function clockReadsOf(tokens: readonly Token[], { hasDerivedColumns = false }): ClockRead[] {
  return tokens.flatMap(({ kind, text, keyword }, offset): ClockRead | [] => {
    if (clockKeywords.has(keyword)) return { name: 'now' };
    if (kind === 'name' && clockCalls.has(text) && isPunctuation(tokens[offset + 1], '('))
      return text === 'age' && hasSeveralArguments(tokens, offset + 1) ? [] : { name: text };
    if (kind !== 'literal' || !mayBeRelativeTime(text) || isTextOperand(tokens, offset)) return [];
    return { name: 'now', comparedWith: hasDerivedColumns ? undefined : columnComparedWith(tokens, offset) };
  });
}

function mayBeRelativeTime(literal: string): boolean {
  const content = literal.replace(/^e'/i, '');
  return clockWord.test(content) && !otherText.test(content.replace(zoneName, ''));
}

function hasSeveralArguments(tokens: readonly Token[], opening: number): boolean {
  for (let offset = opening + 1, depth = 1; depth > 0 && offset < tokens.length; offset++) {
    const token = tokens[offset];
    if (depth === 1 && isPunctuation(token, ',')) return true;
    if (isPunctuation(token, '(') || isPunctuation(token, '[')) depth += 1;
    if (isPunctuation(token, ')') || isPunctuation(token, ']')) depth -= 1;
  }
  return false;
}

function isTextOperand(tokens: readonly Token[], offset: number): boolean {
  const [before, after] = [tokens[offset - 1], tokens[offset + 1]];
  const operator = before?.kind === 'operator' ? before.text : before?.keyword;
  return textOperators.has(operator) && (endsOperand(after) || equalities.has(after?.text));
}

/** Returns the column in `column = 'literal'`, `'literal' = column` or `column IN (…, 'literal')`. */
function columnComparedWith(tokens: readonly Token[], offset: number): string | undefined {
  const columnAt = (at: number): string | undefined => {
    const token = tokens[at];
    // An empty qualifier marks a field of a composite value, as in `(row).field`.
    return token?.kind === 'name' && token.qualifier !== '' ? token.text : undefined;
  };
  const isEquality = (at: number): boolean => tokens[at]?.kind === 'operator' && equalities.has(tokens[at].text);
  if (isEquality(offset + 1))
    return startsOperand(tokens[offset - 1]) && endsOperand(tokens[offset + 3]) ? columnAt(offset + 2) : undefined;
  if (!endsOperand(tokens[offset + 1])) return undefined;
  let column = offset - 2;
  if (!isEquality(offset - 1)) {
    // PostgreSQL gives all items of the list one type, so the list must consist of plain literals.
    let [first, last] = [offset, offset];
    while (isPunctuation(tokens[first - 1], ',') && tokens[first - 2]?.kind === 'literal') first -= 2;
    while (isPunctuation(tokens[last + 1], ',') && tokens[last + 2]?.kind === 'literal') last += 2;
    const isList = isPunctuation(tokens[first - 1], '(') && isPunctuation(tokens[last + 1], ')');
    if (!isList || tokens[first - 2]?.keyword !== 'in') return undefined;
    column = first - (tokens[first - 3]?.keyword === 'not' ? 4 : 3);
  }
  return startsOperand(tokens[column - 1]) ? columnAt(column) : undefined;
}

function startsOperand(before: Token | undefined): boolean {
  return delimiters.has(before?.keyword) || isPunctuation(before, '(') || isPunctuation(before, ',');
}

function endsOperand(after: Token | undefined): boolean {
  return after === undefined || delimiters.has(after.keyword) || isPunctuation(after, ')') || isPunctuation(after, ',');
}
