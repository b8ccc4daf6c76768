import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';

/**
 * The async context in which the application started. Scheduled attempts, hooks and the group's log lines begin in it,
 * so that none inherits the user or the transaction of a request that happened to trigger it.
 */
export class StartupContext {
  private enter = AsyncLocalStorage.snapshot();

  /** Called once, when the application starts. */
  capture(): void {
    this.enter = AsyncLocalStorage.snapshot();
  }

  /** Runs a function in a copy of the context, because under `--no-async-context-frame`, `enterWith` changes a snapshot. */
  readonly inCopy = <T>(work: () => T): T => this.enter(() => new AsyncResource('LeaderJob').runInAsyncScope(work));
}
