import type { Client, Connection, QueryResult } from 'pg';
import { Query } from './installed-pg.js';
import type { StatementNames } from './statement-names.js';

export type Value = string | number | boolean | Uint8Array | readonly string[];

export interface Statement {
  readonly text: string;
  readonly values?: readonly Value[];
}

/** Instrumentation that adds SQL comments passes `{ ...query }` to `pg`, and that copy would lack inherited methods. */
const queryMethods = methodsOf(Query.prototype);

/**
 * Sends statements in one round trip, and returns their results in order. They end with a single Sync message,
 * so PostgreSQL runs them as one transaction, and a pooler sends all of them to one server connection. Unlike a
 * transaction of several round trips, a batch cannot be left open by a process that freezes.
 */
export function sendBatch(
  client: Client,
  statements: readonly Statement[],
  names?: StatementNames,
): Promise<readonly QueryResult[]> {
  return new Promise((resolve, reject) => {
    // The text is only for instrumentation that wraps `Client.query`, because `submit` writes the messages.
    const batch = new Query(statements.map(({ text }) => text).join('; '), (error, results) => {
      names?.batchEnded(error);
      return error ? reject(error) : resolve([results].flat());
    });
    client.query(Object.assign(batch, queryMethods, { submit: (to: Connection) => submit(to, statements, names) }));
  });
}

function methodsOf(prototype: object): Record<string, unknown> {
  const inherited = Object.getPrototypeOf(prototype) as object | null;
  if (inherited === null) return {};
  const members = Object.getOwnPropertyNames(prototype).map((name) => [name, Reflect.get(prototype, name)] as const);
  const methods = Object.fromEntries(members.filter(([, member]) => typeof member === 'function'));
  return { ...methodsOf(inherited), ...methods };
}

function submit(connection: Connection, statements: readonly Statement[], names?: StatementNames): void {
  connection.stream.cork();
  for (const { text, values = [] } of statements) {
    const prepared = names?.get(text);
    const name = prepared ?? names?.add(text) ?? '';
    if (prepared === undefined) connection.parse({ name, text, types: [] }, true);
    connection.bind({ statement: name, values: values.map(encode) }, true);
    connection.describe({ type: 'P', name: '' }, true);
    connection.execute({}, true);
  }
  connection.sync();
  connection.stream.uncork();
}

function encode(value: Value): string | Buffer {
  if (typeof value !== 'object') return String(value);
  if (ArrayBuffer.isView(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  return `{${value.map((item) => `"${item.replace(/["\\]/g, '\\$&')}"`).join(',')}}`;
}
