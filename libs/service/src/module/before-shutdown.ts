import { Injectable } from '@nestjs/common';

export type ShutdownHook = () => void | Promise<void>;

export interface ShutdownStep {
  readonly name: string;
  readonly run: ShutdownHook;
}

/**
 * Work that runs on SIGTERM while the process still accepts requests, such as transferring leadership. `runService`
 * calls Nest's own shutdown hooks later, after the last request has finished.
 */
@Injectable()
export class BeforeShutdown {
  private readonly added: ShutdownStep[] = [];

  /** The shutdown steps, in the order in which they run. */
  get steps(): readonly ShutdownStep[] {
    return this.added;
  }

  /** Adds a shutdown step. The last one added runs first. `name` is logged if the step fails or times out. */
  add(name: string, run: ShutdownHook): void {
    this.added.unshift({ name, run });
  }
}
