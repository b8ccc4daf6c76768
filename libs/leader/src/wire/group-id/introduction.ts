import { isGroupId } from './founding-entry.js';

/** The header that identifies the sender's group in each request and response between members. */
export const groupHeader = 'x-leader-group';

/** The content of the `x-leader-group` header: the id of the sender's Raft group, and the sender's address. */
export interface Introduction {
  /** Undefined if the sender's group has no id yet. */
  readonly groupId: string | undefined;
  /** Whether `groupId` is known to be committed. */
  readonly isSettled: boolean;
  /** The sender's URL according to its own options. Undefined for a caller that is not a member. */
  readonly url: string | undefined;
}

const headerLengthMax = 2200;
const noGroup = '-';

/** Formats `ID URL`, or `ID? URL` until the group id is known to be committed, or `- URL` without a group id. */
export function encodeIntroduction({ groupId = noGroup, isSettled, url }: Introduction): string {
  return `${groupId}${isSettled || groupId === noGroup ? '' : '?'}${url === undefined ? '' : ` ${url}`}`;
}

/** Parses the `x-leader-group` header. Returns undefined if it is missing or invalid. */
export function parseIntroduction(header: unknown): Introduction | undefined {
  if (typeof header !== 'string' || header.length > headerLengthMax) return undefined;
  const [name = '', url] = header.split(' ', 2);
  const isSettled = !name.endsWith('?');
  const groupId = isSettled ? name : name.slice(0, -1);
  if (groupId === noGroup) return { groupId: undefined, isSettled: false, url };
  return isGroupId(groupId) ? { groupId, isSettled, url } : undefined;
}
