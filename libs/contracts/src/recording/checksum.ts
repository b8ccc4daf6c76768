/** FNV-1a of the lines. Tells an edited recording from a written one; it is no signature. */
export function checksumOf(lines: readonly string[]): string {
  let hash = 0x811c9dc5;
  for (const line of lines) {
    for (let offset = 0; offset < line.length; offset += 1)
      hash = Math.imul(hash ^ line.charCodeAt(offset), 0x01000193);
  }
  return (hash >>> 0).toString(16).padStart(8, '0');
}
