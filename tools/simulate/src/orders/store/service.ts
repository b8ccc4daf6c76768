import type { VirtualProcess } from '../../world/virtual-process.js';

export interface Service {
  readonly process: VirtualProcess;
  /** Starts a new incarnation. Runs inside the process. */
  begin(): void;
  /** Ends the incarnation as `kill -9` does, losing everything that was not durable. Runs outside the process. */
  lose(): void;
}
