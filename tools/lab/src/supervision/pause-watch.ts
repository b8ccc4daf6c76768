import { spawn, type ChildProcess } from 'node:child_process';
import { LabError } from '../lab-error.js';

/** A shell script that waits for the end of its input and then sends SIGCONT to process `$1`. */
export const continueAtEndOfInput = 'read -r _; kill -CONT "$1"';

/**
 * A watchdog for a paused process, which cannot notice by itself that the lab has died. While the process is paused, a
 * shell waits on a pipe from the lab. If the lab dies, the pipe closes and the shell resumes the process, which then
 * notices that its parent is gone and exits.
 */
export class PauseWatch {
  private readonly shell: ChildProcess;

  constructor(pid: number) {
    // The shell has its own session, so that Ctrl-C in the lab's terminal does not end it before the lab.
    this.shell = spawn('/bin/sh', ['-c', continueAtEndOfInput, 'pause-watch', String(pid)], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
    });
    let failure: unknown;
    this.shell.on('error', (error) => (failure = error));
    if (this.shell.pid === undefined) {
      throw new LabError(
        'signal-failed',
        `Process ${pid} was not paused: the watchdog that resumes it if the lab dies could not be started.`,
        { cause: failure },
      );
    }
    this.shell.unref();
  }

  /** Stops the watchdog without resuming the process. */
  end(): void {
    // The shell is killed before its input is closed, because a late SIGCONT could undo the next pause.
    this.shell.kill('SIGKILL');
    this.shell.stdin?.destroy();
  }
}
