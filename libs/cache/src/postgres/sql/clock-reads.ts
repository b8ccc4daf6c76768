import { clockCalls } from './catalog-queries.js';
import { detached, isPunctuation, type Token } from './tokens.js';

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
 * Finds where a command may read the clock. It may list too much, but never too little. The names are `detached`.
 *
 * @param hasDerivedColumns - Whether the command may give columns names of its own, as a subquery in FROM does.
 */
export function clockReadsOf(tokens: readonly Token[], { hasDerivedColumns = false }): ClockRead[] {
  // A client can choose the length of a list, so these are computed once for the command, and not for each item.
  let withComma: ReadonlySet<number> | undefined;
  let listColumns: ReadonlyMap<number, string | undefined> | undefined;
  return tokens.flatMap(({ kind, text, keyword }, offset): ClockRead | [] => {
    if (clockKeywords.has(keyword)) return { name: 'now' };
    if (kind === 'name' && clockCalls.has(text) && isPunctuation(tokens[offset + 1], '(')) {
      const comparesArguments = text === 'age' && (withComma ??= bracketsWithComma(tokens)).has(offset + 1);
      return comparesArguments ? [] : { name: detached(text) };
    }
    if (kind !== 'literal' || !mayBeRelativeTime(text) || isTextOperand(tokens, offset)) return [];
    if (hasDerivedColumns) return { name: 'now' };
    listColumns ??= columnsOfListItems(tokens);
    return { name: 'now', comparedWith: listColumns.get(offset) ?? columnEquatedWith(tokens, offset) };
  });
}

function mayBeRelativeTime(literal: string): boolean {
  const content = literal.replace(/^e'/i, '');
  return clockWord.test(content) && !otherText.test(content.replace(zoneName, ''));
}

/** Returns the offsets of the opening parentheses and brackets that enclose several items. */
function bracketsWithComma(tokens: readonly Token[]): ReadonlySet<number> {
  const found = new Set<number>();
  const open: number[] = [];
  for (const [offset, token] of tokens.entries()) {
    const innermost = open.at(-1);
    if (innermost !== undefined && isPunctuation(token, ',')) found.add(innermost);
    if (isPunctuation(token, '(') || isPunctuation(token, '[')) open.push(offset);
    if (isPunctuation(token, ')') || isPunctuation(token, ']')) open.pop();
  }
  return found;
}

function isTextOperand(tokens: readonly Token[], offset: number): boolean {
  const [before, after] = [tokens[offset - 1], tokens[offset + 1]];
  const operator = before?.kind === 'operator' ? before.text : before?.keyword;
  return textOperators.has(operator) && (endsOperand(after) || equalities.has(after?.text));
}

/** Maps the offset of each literal in `column IN ('literal', …)` to the column. */
function columnsOfListItems(tokens: readonly Token[]): ReadonlyMap<number, string | undefined> {
  const columns = new Map<number, string | undefined>();
  for (const [offset, { keyword }] of tokens.entries()) {
    if (keyword !== 'in' || !isPunctuation(tokens[offset + 1], '(')) continue;
    // PostgreSQL gives all items of the list one type, so the list must consist of plain literals.
    let last = offset + 2;
    while (tokens[last]?.kind === 'literal' && isPunctuation(tokens[last + 1], ',')) last += 2;
    if (tokens[last]?.kind !== 'literal' || !isPunctuation(tokens[last + 1], ')')) continue;
    const column = leftColumnAt(tokens, offset - (tokens[offset - 1]?.keyword === 'not' ? 2 : 1));
    for (let item = offset + 2; item <= last; item += 2) columns.set(item, column);
  }
  return columns;
}

/** Returns the column in `column = 'literal'` or `'literal' = column`. */
function columnEquatedWith(tokens: readonly Token[], offset: number): string | undefined {
  const isEquality = (at: number): boolean => tokens[at]?.kind === 'operator' && equalities.has(tokens[at].text);
  if (isEquality(offset + 1))
    return startsOperand(tokens[offset - 1]) && endsOperand(tokens[offset + 3])
      ? columnOf(tokens[offset + 2])
      : undefined;
  return isEquality(offset - 1) && endsOperand(tokens[offset + 1]) ? leftColumnAt(tokens, offset - 2) : undefined;
}

/** Returns the column at the offset, if it is the whole left operand of a comparison. */
function leftColumnAt(tokens: readonly Token[], offset: number): string | undefined {
  return startsOperand(tokens[offset - 1]) ? columnOf(tokens[offset]) : undefined;
}

function columnOf(token: Token | undefined): string | undefined {
  // An empty qualifier marks a field of a composite value, as in `(row).field`.
  return token?.kind === 'name' && token.qualifier !== '' ? detached(token.text) : undefined;
}

function startsOperand(before: Token | undefined): boolean {
  return delimiters.has(before?.keyword) || isPunctuation(before, '(') || isPunctuation(before, ',');
}

function endsOperand(after: Token | undefined): boolean {
  return after === undefined || delimiters.has(after.keyword) || isPunctuation(after, ')') || isPunctuation(after, ',');
}
