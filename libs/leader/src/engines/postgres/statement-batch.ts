import type { Client, Connection, QueryResult } from 'pg';
import { Query } from './installed-pg.js';

export type Value = string | number | boolean | Uint8Array | readonly string[];

export interface Statement {
  readonly text: string;
  readonly values?: readonly Value[];
}

/**
 * Sends unnamed statements in one round trip, and returns their results in order. They end with a single Sync message,
 * so PostgreSQL runs them as one transaction, and a pooler sends all of them to one server connection. Unlike a
 * transaction of several round trips, a batch cannot be left open by a process that freezes.
 */
export function sendBatch(client: Client, statements: readonly Statement[]): Promise<readonly QueryResult[]> {
  return new Promise((resolve, reject) => {
    // The text is only for instrumentation that wraps `Client.query`, because `submit` writes the messages.
    const batch = new Query(statements.map(({ text }) => text).join('; '), (error, results) =>
      error ? reject(error) : resolve([results].flat()),
    );
    batch.submit = (connection) => submit(connection, statements);
    client.query(withOwnMethods(batch));
  });
}

/** Instrumentation that adds SQL comments passes `{ ...query }` to `pg`, and that copy would lack inherited methods. */
function withOwnMethods<Instance extends object>(instance: Instance): Instance {
  for (
    let from = Reflect.getPrototypeOf(instance);
    from && Reflect.getPrototypeOf(from);
    from = Reflect.getPrototypeOf(from)
  )
    for (const name of Object.getOwnPropertyNames(from)) Reflect.set(instance, name, Reflect.get(instance, name));
  return instance;
}

function submit(connection: Connection, statements: readonly Statement[]): void {
  connection.stream.cork();
  for (const { text, values = [] } of statements) {
    connection.parse({ name: '', text, types: [] }, true);
    connection.bind({ values: values.map(encode) }, true);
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
