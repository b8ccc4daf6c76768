import { randomBytes } from 'node:crypto';
import { isDatabaseError } from './installed-pg.js';

/** Limits the server's memory for one connection. Further statements are unnamed. */
const namesMax = 200;
const unknownName = '26000';

/** The prepared statements of one direct connection, which spare the server parsing and planning them again. */
export class StatementNames {
  private readonly prefix = `quorumkit_${randomBytes(4).toString('hex')}_`;
  private readonly names = new Map<string, string>();
  /** The texts that the batch in flight prepares. */
  private added: string[] = [];
  private count = 0;

  get(text: string): string | undefined {
    return this.names.get(text);
  }

  /** Returns the name under which to prepare a statement, or undefined if it must stay unnamed. */
  add(text: string): string | undefined {
    if (this.count >= namesMax) return undefined;
    this.names.set(text, `${this.prefix}${this.count++}`);
    this.added.push(text);
    return this.names.get(text);
  }

  batchEnded(error: unknown): void {
    // The server skips the rest of a failed batch, so it is unknown which of its statements exist.
    if (error) for (const text of this.added) this.names.delete(text);
    this.added = [];
    if (!isDatabaseError(error) || error.code !== unknownName) return;
    // A proxy that was not recognized as a pooler has changed the server's session.
    this.names.clear();
    this.count = namesMax;
  }
}
