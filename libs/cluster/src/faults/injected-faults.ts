import type { PortDecorators } from '@quorumkit/leader';
import { FaultDisk } from '@quorumkit/leader/internal';
import type { KillPoint } from '@toystore/contracts';
import { FaultBoard, type JsonLogger } from '@toystore/service';

/** The registry of a process's injected faults, and a wrapper that applies the disk faults to its file operations. */
export interface InjectedFaults {
  readonly board: FaultBoard;
  readonly files: NonNullable<PortDecorators['files']>;
}

/** Sets up fault injection for one process, and logs a warning. */
export function injectedFaults(points: readonly KillPoint[], logger: JsonLogger): InjectedFaults {
  logger.warn('FAULT INJECTION IS ON: any caller with the cluster secret can make this process lose data and crash.');
  const disk = new FaultDisk({
    beforeSync: (path, unsyncedBytes) => board.pass('before-sync', `${unsyncedBytes} bytes of ${path} are lost`),
  });
  const board: FaultBoard = new FaultBoard({ points, disk, logger });
  return { board, files: (real) => disk.wrap(real) };
}
