/** Returns the FNV-1a hash of the lines. It detects that a recording was edited, but it is not a signature. */
export function checksumOf(lines: readonly string[]): string {
  let hash = 0x811c9dc5;
  for (const line of lines) {
    for (let offset = 0; offset < line.length; offset += 1)
      hash = Math.imul(hash ^ line.charCodeAt(offset), 0x01000193);
  }
  return (hash >>> 0).toString(16).padStart(8, '0');
}
