import type { ChildProcess } from 'node:child_process';
import { LabError } from '../lab-error.js';

/** Whether a process can be paused on this platform. Windows has no SIGSTOP. */
export function canPause(platform: NodeJS.Platform = process.platform): boolean {
  return platform !== 'win32';
}

/** @throws LabError `not-available` on Windows */
export function requirePausing(platform: NodeJS.Platform = process.platform): void {
  if (canPause(platform)) return;
  throw new LabError(
    'not-available',
    'Processes cannot be paused or resumed on Windows, which has no SIGSTOP. Nothing was changed. ' +
      'A store that was started with --faults can block a replica instead: npm run lab -- fault leader block --ms 3000',
  );
}

/**
 * Sends a signal to a child process that has preloaded orphan-guard.mjs. Returns false if it has already exited.
 *
 * On Windows, `kill` terminates a process immediately, whatever the signal. SIGTERM and SIGINT therefore go through the
 * IPC channel, and the preloaded script runs their handlers.
 *
 * @throws LabError `not-available` for a signal that has no equivalent on Windows
 */
export function sendSignal(
  child: ChildProcess,
  signal: NodeJS.Signals,
  platform: NodeJS.Platform = process.platform,
): boolean {
  if (platform !== 'win32' || signal === 'SIGKILL') return child.kill(signal);
  if (signal !== 'SIGTERM' && signal !== 'SIGINT')
    throw new LabError(
      'not-available',
      `${signal} cannot be sent on Windows. Nothing was changed. Use KILL, TERM or INT.`,
    );
  if (!child.connected) return false;
  // Sending fails only if the channel has closed meanwhile. The process is then exiting, as requested.
  child.send({ labSignal: signal }, () => undefined);
  return true;
}
