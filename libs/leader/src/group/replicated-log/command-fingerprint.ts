import { hash } from 'node:crypto';

/**
 * Returns a 72-bit hash of a parsed JSON value, which ignores the order of its keys. Snapshots store it, so the
 * algorithm must never change. It does not recurse, because a deeply nested command would then stop every member.
 */
export function fingerprintOf(command: unknown): string {
  let text = '';
  for (const pending = [command]; pending.length > 0;) {
    const value = pending.pop();
    if (Array.isArray(value)) {
      text += `#${value.length},`;
      for (const item of value) pending.push(item);
    } else if (typeof value === 'object' && value !== null) {
      const names = Object.keys(value).sort();
      text += JSON.stringify(names);
      for (const name of names) pending.push((value as Readonly<Record<string, unknown>>)[name]);
    } else text += `${JSON.stringify(value)},`;
  }
  return hash('sha256', text, 'base64').slice(0, 12);
}
