const connectionMethods = ['on', 'parse', 'bind', 'describe', 'execute', 'sync'] as const;

interface Internals {
  readonly processID?: unknown;
  readonly connection?: Partial<Record<(typeof connectionMethods)[number], unknown>> & {
    readonly stream?: { readonly destroy?: unknown };
  };
}

/**
 * Checks the private members of a `pg` client before it connects. Without them the engine could not detect a pooler, send
 * a batch, or close a connection that hangs. See docs/internals/protocols.md#private-apis-of-dependencies.
 *
 * @throws Error if the client lacks one of those members.
 */
export function requirePgInternals(client: object): void {
  const { processID, connection } = client as Internals;
  const missing = [
    ...(processID === undefined ? ['processID'] : []),
    ...connectionMethods.filter((name) => typeof connection?.[name] !== 'function').map((name) => `connection.${name}`),
    ...(typeof connection?.stream?.destroy === 'function' ? [] : ['connection.stream']),
  ];
  if (missing.length === 0) return;
  throw new Error(
    `the client of this version of pg has no ${missing.join(', ')}. No connection was opened. Upgrade @quorumkit/leader, or return to the previous version of pg`,
  );
}
