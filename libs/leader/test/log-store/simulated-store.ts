import { FileLogStore } from '../../src/log-store/file-log-store.js';
import type { FileLogStoreOptions } from '../../src/log-store/file-log-store-options.js';
import type { SimulatedDisk } from './simulated-disk.js';

/** Creates a store in `/data` on the disk. It has no failure handler, unless `options` provides one. */
export function simulatedStore(disk: SimulatedDisk, options: Partial<FileLogStoreOptions> = {}): FileLogStore {
  return new FileLogStore({
    dataDir: '/data',
    files: disk,
    processes: disk.processes,
    onFailure: () => undefined,
    ...options,
  });
}
