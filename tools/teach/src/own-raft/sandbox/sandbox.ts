import { fork, type ChildProcess } from 'node:child_process';
import type { OwnRaftGuarantee } from '../guarantees.js';
import type { Job, JobResult } from './run-job.js';

export interface SandboxOptions {
  readonly file: string;
  readonly hangSeconds: number;
  readonly memoryMb: number;
}

/** Why the process of the sandbox ended. */
export interface Stopped {
  readonly promise: OwnRaftGuarantee;
  readonly detail: string;
  /** The 1-based number, within its simulation run, of the call into the student's code that was running, or 0. */
  readonly call: number;
}

/**
 * Runs the student's Raft code in a separate process, which is replaced if it hangs, uses too much memory or crashes.
 * It protects against mistakes, not against malicious code.
 */
export class Sandbox {
  private child: ChildProcess | undefined;

  constructor(private readonly options: SandboxOptions) {}

  async run(job: Job): Promise<JobResult | Stopped> {
    if (this.child?.connected !== true) {
      this.child = fork(new URL('./watchdog.js', import.meta.url), [JSON.stringify(this.options)], {
        stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
        serialization: 'advanced',
      });
    }
    const { child } = this;
    const result = await new Promise<JobResult | Stopped>((resolve) => {
      const died = (why: unknown): void =>
        resolve({ promise: 'No Crash', detail: `the program's process died (${String(why)})`, call: 0 });
      child.removeAllListeners('close').removeAllListeners('error');
      child.once('message', (message) => resolve(message as JobResult | Stopped));
      child.on('error', died).on('close', (code, signal) => died(signal ?? `exit code ${code}`));
      child.send(job);
    });
    if ('call' in result) this.close();
    return result;
  }

  close(): void {
    this.child?.kill('SIGKILL');
    this.child = undefined;
  }
}
