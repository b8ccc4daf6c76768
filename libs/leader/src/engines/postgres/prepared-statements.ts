import { createHash } from 'node:crypto';
import type { Connection } from 'pg';

/**
 * How long a statement is reused, in ms. The server keeps its plan until the table is analyzed, and a plan that was made
 * for a short log may scan all of a long one.
 */
const reuseMs = 1000;

/** The named statements of one session that no other client uses. They save the server most of its parsing and planning. */
export class PreparedStatements {
  private readonly byText = new Map<string, { readonly name: string; readonly parsedAt: number }>();

  /** Returns the statement's name, after writing the messages that prepare it, if those are needed. */
  prepare(connection: Connection, text: string): string {
    const now = performance.now();
    const known = this.byText.get(text);
    if (known !== undefined && now - known.parsedAt < reuseMs) return known.name;
    const name = `quorumkit_${createHash('sha256').update(text).digest('hex').slice(0, 32)}`;
    // Closing a statement that does not exist is not an error.
    connection.close({ type: 'S', name }, true);
    connection.parse({ name, text, types: [] }, true);
    this.byText.set(text, { name, parsedAt: now });
    return name;
  }

  /** Call it after an error, because the server skips the messages that follow one. */
  forget(): void {
    this.byText.clear();
  }
}
