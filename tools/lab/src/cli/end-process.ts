/**
 * Exits with `process.exitCode` once stdout and stderr are flushed. Without an explicit exit, Node.js can
 * spin forever while it closes the handles of child processes and connections (nodejs/node#47748).
 */
export function endProcess(): void {
  process.stdout.write('', () => process.stderr.write('', () => process.exit()));
}
