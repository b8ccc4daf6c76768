import type { Statement } from '../sql/statement.js';
import type { ReadScope, Transaction } from './read-scope.js';

interface Client {
  readonly readyForQuery?: boolean;
  /** `I` outside a transaction block, as of the last completed statement. Early versions of `pg` lack it. */
  getTransactionStatus?(): string | null;
  once(event: 'end', listener: () => void): unknown;
}

/** Follows the transaction blocks of the application's connections, from the statements that are sent on them. */
export class Transactions {
  private readonly open = new WeakMap<Client, Transaction | undefined>();
  /** The clients whose state is known again after statements were missed. Undefined if none were missed. */
  private resynchronized: WeakSet<Client> | undefined;

  constructor(
    private readonly tick: () => number,
    private readonly mayWrite: (statement: Readonly<Statement>) => boolean,
  ) {}

  isOpenOn(client: Client): boolean {
    return this.open.get(client) !== undefined;
  }

  /** Notes that any client may have begun or ended a transaction, or written in one, without being seen. */
  distrustAll(): void {
    this.resynchronized = new WeakSet();
  }

  /** Takes the state of a distrusted client from the driver, once it is idle. An open transaction may have written. */
  resynchronize(client: Client): void {
    if (this.resynchronized?.has(client) !== false || client.readyForQuery !== true) return;
    this.resynchronized.add(client);
    const status = client.getTransactionStatus?.();
    const current = this.open.get(client);
    if (status === 'T') (current ?? this.begin(client)).writes = 'certain';
    if (status !== 'I' || current === undefined) return;
    release(current);
    this.open.set(client, undefined);
  }

  /** The transaction that the statement runs in. A client runs statements in the order in which they were sent. */
  transactionOf(client: Client, { leavesTransactionOpen }: Readonly<Statement>): Transaction | undefined {
    const current = this.open.get(client);
    if (leavesTransactionOpen === false && current !== undefined) this.open.set(client, undefined);
    return leavesTransactionOpen !== true || current !== undefined ? current : this.begin(client);
  }

  private begin(client: Client): Transaction {
    if (!this.open.has(client)) client.once('end', () => release(this.open.get(client)));
    const flags = { isReadOnly: false, isCommitted: false, hasDdl: false };
    const begun: Transaction = { startedAt: this.tick(), scopes: new Set(), writes: 'none', ...flags };
    this.open.set(client, begun);
    return begun;
  }

  sent(transaction: Transaction, statement: Readonly<Statement>, scope: ReadScope): void {
    transaction.scopes.add(scope);
    scope.transactions.add(transaction);
    transaction.isReadOnly ||= statement.isReadOnly;
    transaction.hasDdl ||= statement.isDdl;
    if (statement.kind === 'write') transaction.writes = 'certain';
    else if (transaction.writes === 'none' && !transaction.isReadOnly && this.mayWrite(statement))
      transaction.writes = 'possible';
  }

  completed(transaction: Transaction, statement: Readonly<Statement>): void {
    if (statement.leavesTransactionOpen !== false) return;
    transaction.isCommitted = statement.commits;
    release(transaction);
  }
}

function release(transaction: Transaction | undefined): void {
  for (const scope of transaction?.scopes ?? []) scope.transactions.delete(transaction as Transaction);
}
