import type { VirtualProcess } from '../../world/virtual-process.js';

export interface Service {
  readonly process: VirtualProcess;
  /** Starts or restarts the service. Called from inside its simulated process. */
  begin(): void;
  /** Simulates `kill -9`, which loses all data that is not durable. Called from outside the simulated process. */
  lose(): void;
}
