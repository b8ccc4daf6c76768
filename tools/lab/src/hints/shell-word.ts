/** Quotes a word for the shells of a platform: a POSIX shell, or both PowerShell and cmd.exe. */
export function shellWord(word: string, platform: NodeJS.Platform = process.platform): string {
  if (platform === 'win32') return windowsWord(word);
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

function windowsWord(word: string): string {
  // PowerShell gives `,` and `@` a meaning, and Git Bash drops a backslash that is not quoted.
  if (/^[\w+=:./-]+$/.test(word)) return word;
  // PowerShell expands these characters in double quotes. Single quotes do not work in cmd.exe, but are used because
  // PowerShell is the default shell.
  if (/[$`"]/.test(word)) return `'${word.replaceAll("'", "''")}'`;
  // A backslash before the closing quote would escape it. `D:\.` is the same folder as `D:\`.
  return `"${word.replace(/\\$/, '\\.')}"`;
}
