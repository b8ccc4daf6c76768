import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { unlessRemoved } from './project-files.js';

/**
 * The exit code with which a continuous task makes its Nx command fail. If no other task depends on the task, Nx reports
 * success for every code that is not that of a signal. This is the code of SIGTERM.
 */
export const nxFailureExitCode = 143;

/** Notifies the tasks of one Nx command that one of them has failed, because Nx would leave the others running. */
export class TaskFailure {
  private readonly marker: string;

  /** @param commandId - The process ids of the Nx command and of those that started it. */
  constructor(
    checkout: string,
    private readonly commandId: string,
    private readonly startedAtMs: number,
  ) {
    this.marker = join(checkout, '.nx', 'last-failure');
  }

  announce(nowMs: number): void {
    mkdirSync(dirname(this.marker), { recursive: true });
    writeFileSync(this.marker, `${this.commandId} ${nowMs}`);
  }

  /** A marker from before this task's start belongs to an earlier command that had the same process id. */
  isAnnounced(): boolean {
    const [commandId, atMs] = unlessRemoved(() => readFileSync(this.marker, 'utf8'))?.split(' ') ?? [];
    return commandId === this.commandId && Number(atMs) >= this.startedAtMs;
  }
}
