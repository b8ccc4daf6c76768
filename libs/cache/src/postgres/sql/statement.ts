import { clockReadsOf, type ClockRead } from './clock-reads.js';
import { detached, isPunctuation, tokensOf, type Token } from './tokens.js';

export interface RelationName {
  readonly schema: string | undefined;
  readonly name: string;
}

/** What an SQL text may access. It may list too much, but never too little. */
export interface Statement {
  /**
   * `neutral` means that the statement accesses no data, like SET or COMMIT. `unknown` means that it could not be
   * analysed.
   */
  kind: 'neutral' | 'read' | 'write' | 'unknown';
  readonly relations: RelationName[];
  /** Names that a WITH clause may define. */
  readonly localNames: Set<string>;
  /** The functions and operators that the statement may call. */
  readonly calls: Set<string>;
  readonly clockReads: ClockRead[];
  /** Each name after a dot. PostgreSQL treats `a.b` as the function call `b(a)` if `a` has no column `b`. */
  readonly attributes: Set<string>;
  /** Whether a transaction block is open after this SQL text. Undefined if the text neither opens nor ends one. */
  leavesTransactionOpen: boolean | undefined;
  /** Whether the text declares its transaction read-only before it accesses any data. */
  isReadOnly: boolean;
  commits: boolean;
  /** Whether the statement may change the schema. */
  isDdl: boolean;
}

/** The longest SQL text that is analysed. A longer one would block the event loop noticeably. */
const charactersMax = 256 * 1024;
const cachedCharactersMax = 4 * 1024 * 1024;
/** PostgreSQL truncates longer names, so they would not be found in the catalog. */
const nameBytesMax = 63;

const words = (list: string): ReadonlySet<string | undefined> => new Set(list.split(' '));
const dataCommands = words('select with values table insert update delete merge');
const neutralCommands = words(
  'begin start commit end rollback abort savepoint release set reset show discard deallocate',
);
/** Keywords that end a FROM clause. All of them are reserved, so none can be an alias. */
const endsFromClause = words('select where group having window order limit offset union intersect except returning');
/** Functions that use FROM as a separator between their arguments. */
const keywordFunctions = words('extract substring trim overlay');
/** In a FROM clause, a parenthesis after one of these keywords belongs to a join condition. */
const beforeCondition = words('on using and or not in');
const beforeUpdateWithoutTarget = words('do for key then');

const analysed = new Map<string, Statement>();
let analysedCharacters = 0;

/** Analyses an SQL text. The result is cached and shared between callers, so it must not be modified. */
export function statementOf(sql: string | undefined): Readonly<Statement> {
  if (sql === undefined || sql.length > charactersMax) return emptyStatement('unknown');
  const known = analysed.get(sql);
  if (known !== undefined) return known;
  analysedCharacters += sql.length + 500;
  if (analysedCharacters > cachedCharactersMax) {
    analysed.clear();
    analysedCharacters = sql.length;
  }
  const statement = analyse(sql);
  analysed.set(sql, statement);
  return statement;
}

function emptyStatement(kind: Statement['kind']): Statement {
  const [localNames, calls, attributes] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const effects = { leavesTransactionOpen: undefined, isReadOnly: false, commits: false, isDdl: false };
  return { kind, relations: [], clockReads: [], localNames, calls, attributes, ...effects };
}

function analyse(sql: string): Statement {
  const tokens = tokensOf(sql);
  if (tokens === undefined) return emptyStatement('unknown');
  const commands: Token[][] = [[]];
  for (const token of tokens)
    if (isPunctuation(token, ';')) commands.push([]);
    else commands.at(-1)?.push(token);
  const statement = emptyStatement('neutral');
  for (const command of commands) if (command.length > 0) addCommand(statement, command);
  if ([...statement.calls].some((name) => Buffer.byteLength(name) > nameBytesMax)) raise(statement, 'unknown');
  return statement;
}

const kinds: readonly Statement['kind'][] = ['neutral', 'read', 'write', 'unknown'];

function raise(statement: Statement, kind: Statement['kind']): void {
  if (kinds.indexOf(kind) > kinds.indexOf(statement.kind)) statement.kind = kind;
}

function addCommand(statement: Statement, tokens: readonly Token[]): void {
  const head = tokens[0]?.keyword;
  if (dataCommands.has(head) || isPunctuation(tokens[0], '(')) return addAccesses(statement, tokens);
  const text = tokens.map(({ keyword }) => keyword ?? '?').join(' ');
  if (!neutralCommands.has(head) || /^set transaction snapshot|^\w+ prepared/.test(text)) raise(statement, 'unknown');
  if (/^(create|alter|drop|do|grant|revoke|reassign)\b/.test(text)) statement.isDdl = true;
  if (/^(begin|start|set transaction)\b.* read only\b/.test(text)) statement.isReadOnly = statement.kind === 'neutral';
  if (/^(commit|end)\b/.test(text)) statement.commits = true;
  if (/^(begin|start)\b/.test(text)) statement.leavesTransactionOpen = true;
  else if (/^(commit|end|rollback|abort|prepare transaction)\b/.test(text) && !/ to\b/.test(text))
    statement.leavesTransactionOpen = text.endsWith(' and chain');
}

/** One level of parentheses or brackets. */
interface Level {
  /** Whether the SQL scanner is in a FROM clause at this nesting level, so that a comma is followed by a relation. */
  isInFrom: boolean;
  readonly isKeywordFunction: boolean;
}

/** The SQL scanner's state. `expects` is what comes next; `target` means a table with an optional column list. */
interface Position {
  readonly levels: Level[];
  expects: 'relation' | 'target' | undefined;
}

function addAccesses(statement: Statement, tokens: readonly Token[]): void {
  raise(statement, 'read');
  const position: Position = { levels: [{ isInFrom: false, isKeywordFunction: false }], expects: undefined };
  let hasDerivedColumns = false;
  for (const [offset, token] of tokens.entries()) {
    const near = (distance: number): Token | undefined => tokens[offset + distance];
    const level = position.levels.at(-1);
    if (level === undefined) return raise(statement, 'unknown');
    if (token.kind === 'operator') statement.calls.add(token.text);
    const opensInFrom = isPunctuation(token, '(') && (position.expects !== undefined || level.isInFrom);
    hasDerivedColumns ||= token.keyword === 'with' || (opensInFrom && !beforeCondition.has(near(-1)?.keyword));
    if (token.kind !== 'name') position.expects = afterSymbol(position, level, near);
    else if (!followKeyword(position, level, near)) position.expects = addName(statement, position, near);
    if (['insert', 'update', 'delete', 'merge', 'into'].includes(token.keyword ?? '')) raise(statement, 'write');
  }
  for (const { name, comparedWith } of clockReadsOf(tokens, { hasDerivedColumns })) {
    statement.calls.add(name);
    statement.clockReads.push({ name, comparedWith });
  }
}

type Near = (distance: number) => Token | undefined;

function afterSymbol({ levels, expects }: Position, level: Level, near: Near): Position['expects'] {
  const token = near(0);
  if (isPunctuation(token, ',')) return level.isInFrom ? 'relation' : undefined;
  if (isPunctuation(token, ')') || isPunctuation(token, ']')) levels.pop();
  if (!isPunctuation(token, '(') && !isPunctuation(token, '[')) return undefined;
  // In `FROM (a JOIN b ON …)`, the clause continues inside the parentheses.
  const isInFrom = expects === 'relation';
  levels.push({ isInFrom, isKeywordFunction: keywordFunctions.has(near(-1)?.keyword) });
  return isInFrom ? 'relation' : undefined;
}

/** Updates the scanner's state at a keyword such as FROM that affects where tables appear. Otherwise returns false. */
function followKeyword(position: Position, level: Level, near: Near): boolean {
  const keyword = near(0)?.keyword;
  const before = near(-1)?.keyword;
  const opensList = isPunctuation(near(1), '(');
  const startsQuery = position.expects !== undefined && (keyword === 'with' || (keyword === 'values' && opensList));
  if (endsFromClause.has(keyword) || startsQuery) {
    level.isInFrom = false;
    position.expects = undefined;
  } else if (keyword === 'from') {
    const isComparison = before === 'distinct' && ['is', 'not'].includes(near(-2)?.keyword ?? '');
    if (isComparison || level.isKeywordFunction) return true;
    level.isInFrom = true;
    position.expects = 'relation';
  } else if (keyword === 'join' || keyword === 'table' || (keyword === 'using' && !opensList)) {
    position.expects = 'relation';
  } else if (keyword === 'into' || (keyword === 'update' && !beforeUpdateWithoutTarget.has(before))) {
    position.expects = 'target';
  } else return keyword === 'only' || keyword === 'lateral';
  return true;
}

function addName(statement: Statement, { expects }: Position, near: Near): undefined {
  const token = near(0) as Token;
  const [name, qualifier] = [detached(token.text), token.qualifier && detached(token.qualifier)];
  const opensList = isPunctuation(near(1), '(');
  if (expects === 'target' || (expects === 'relation' && !opensList)) {
    statement.relations.push({ schema: qualifier, name });
    return;
  }
  if (opensList) statement.calls.add(name);
  else if (qualifier !== undefined) statement.attributes.add(name);
  const startsItem = ['with', 'recursive'].includes(near(-1)?.keyword ?? '') || isPunctuation(near(-1), ',');
  const hasBody = isPunctuation(near(2), '(') || ['not', 'materialized'].includes(near(2)?.text ?? '');
  if (startsItem && (opensList || (near(1)?.keyword === 'as' && hasBody))) statement.localNames.add(name);
}
