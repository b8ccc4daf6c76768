import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';

/** `terminal-closed`: the process should shut down. `detached`: it has no terminal to lose, and should keep running. */
export type HangUp = 'terminal-closed' | 'detached';

/**
 * Calls `listener` on every SIGHUP instead of ending the process. A closing terminal often sends the signal twice.
 * Call this at startup, while the terminal is still open.
 *
 * Node.js resets the signal dispositions that it inherits, so a process cannot see that `nohup` ignores SIGHUP. It can see
 * that `nohup` has redirected its standard streams. A process under systemd or in a container has no terminal either.
 */
export function onHangUp(listener: (hangUp: HangUp) => void): void {
  const terminals = [0, 1, 2].filter((fd) => isatty(fd));
  const hangUp = hangUpOf(terminals, process.platform);
  process.on('SIGHUP', () => listener(hangUp));
  // A write fails with EIO when the terminal is closed, and with EPIPE when the reader has ended, as `tee` does with its
  // terminal. Neither may interrupt the shutdown, and there is nowhere to report them.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  // Close the descriptors of a terminal that is gone, or Node.js can crash at exit when it tries to restore its mode.
  process.on('exit', () => {
    for (const fd of terminals) if (!isatty(fd)) closeSync(fd);
  });
}

/** Decides what a SIGHUP means. `terminals` lists the standard file descriptors that were terminals at startup. */
export function hangUpOf(terminals: readonly number[], platform: NodeJS.Platform): HangUp {
  // Windows sends SIGHUP only when the console window is closed, and ends the process a few seconds later.
  if (platform === 'win32') return 'terminal-closed';
  // Outside Linux, ignore standard input, because the `nohup` of macOS and the BSDs leaves it on the terminal.
  return terminals.some((fd) => fd !== 0 || platform === 'linux') ? 'terminal-closed' : 'detached';
}
