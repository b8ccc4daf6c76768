import { createHash } from 'node:crypto';

/**
 * Returns the origin of a group that is created from these exported bytes. Its members use the origin as their group id
 * until the first leader commits the final id, which starts with the origin and is otherwise random.
 */
export function originOfExport(exported: Uint8Array): string {
  return `import-${createHash('sha256').update(exported).digest('hex').slice(0, 16)}`;
}

/** Returns the origin with which a group id starts, or undefined if the group was not created from an export. */
export function originIn(groupId: string): string | undefined {
  return /^import-[0-9a-f]{16}/.exec(groupId)?.[0];
}
