import type { CoherentCache } from '../../src/index.js';

interface Writer {
  readonly cache: CoherentCache;
  /** A key, or a whole collection. */
  readonly key: string;
  update(): Promise<unknown>;
  sendDelete(): Promise<unknown>;
}

/** Each write resolves when it has been acknowledged. */
export const writes = {
  mutate: ({ cache, key, update }) => cache.mutate(key, update),
  DELETE: ({ update, sendDelete }) => update().then(sendDelete),
  "the owner's DELETE": ({ update }) => update(),
  SQL: ({ update }) => update(),
} satisfies Record<string, (writer: Writer) => Promise<unknown>>;

export type Write = keyof typeof writes;
export type Target = 'key' | 'collection';
