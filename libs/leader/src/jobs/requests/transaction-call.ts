import { randomBytes } from 'node:crypto';
import { inspect } from 'node:util';
import type { InboxInsertion } from '../../log-store/inbox.js';
import { InvalidJobRequestError } from '../../primitives/errors/leader-errors.js';

/**
 * An open transaction of the application, such as a client of `pg` after `BEGIN`, or the manager that TypeORM passes to
 * the callback of `transaction`.
 */
export interface JobTransaction {
  /**
   * Runs one statement, and rejects if it fails. The result is ignored. The placeholders `$1`, `$2` and so on each occur
   * once, in that order.
   */
  query(text: string, values: string[]): PromiseLike<unknown>;
}

// Each ORM has an error's code in another property, or only in its message.
const noTransaction = /\b25P01\b/;
const divisionByZero = /\b22012\b/;

/**
 * One call with the option `transaction`. Once the call has yielded, the application may roll back, for example because
 * a sibling in `Promise.all` has failed. An insert that followed would commit by itself. The call must therefore either
 * `insert` or `mark` before its first `await`.
 */
export class TransactionCall {
  /** Resolves to the name of the marker, or to undefined if the connection is not in a transaction. */
  private marker: Promise<string | undefined> | undefined;

  constructor(private readonly transaction: JobTransaction) {}

  /** The marker is a cursor, which ends with its transaction or savepoint, and cannot be declared outside one. */
  mark(): void {
    if (this.marker !== undefined) return;
    const name = `quorumkit_${randomBytes(8).toString('hex')}`;
    this.marker = Promise.try(() => this.transaction.query(`DECLARE ${name} CURSOR FOR SELECT`, [])).then(
      () => name,
      (error: unknown) => (noTransaction.test(inspect(error)) ? undefined : Promise.reject(error)),
    );
    // The call may fail for another reason before it awaits the marker.
    void Promise.allSettled([this.marker]);
  }

  async insert(
    insertionOf: (condition?: string) => InboxInsertion,
    errorOf: (problem: string) => Error,
  ): Promise<void> {
    const marker = this.marker && (await this.marker);
    const { text, values, problemOf } = insertionOf(
      marker && `1 / (SELECT count(*) FROM pg_catalog.pg_cursors WHERE name = '${marker}') = 1`,
    );
    try {
      await this.transaction.query(text, values);
    } catch (cause) {
      const problem = problemOf(cause);
      if (problem !== undefined) throw Object.assign(errorOf(problem), { cause });
      // Any other error stays as it is, because the application may repeat its transaction for certain codes.
      if (marker === undefined || !divisionByZero.test(inspect(cause))) throw cause;
      throw new InvalidJobRequestError(
        'The transaction ended before the call could write to it, so nothing was changed. Await the call before the commit',
      );
    }
  }
}
