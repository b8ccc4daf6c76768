import type { Entry } from '@quorumkit/raft';

/** Encodes the data of the `noop` entry that assigns a group its id. */
export function encodeFounding(groupId: string): Uint8Array {
  return Buffer.from(JSON.stringify({ groupId }), 'latin1');
}

/** Returns the group id that this entry assigns, or undefined for any other entry. */
export function foundingIn({ kind, data }: Entry): string | undefined {
  if (kind !== 'noop' || data.length === 0) return undefined;
  return /^\{"groupId":"([\w-]{1,64})"\}$/.exec(Buffer.from(data).toString('latin1'))?.[1];
}

/** A group id has 1–64 characters from `a-z A-Z 0-9 _ -`. */
export function isGroupId(value: unknown): value is string {
  return typeof value === 'string' && /^[\w-]{1,64}$/.test(value);
}
