import { loadClusterSecret } from '@toystore/service';
import type { LabCommand } from '../control/lab-command.js';
import { LabError, messageOf } from '../lab-error.js';
import type { Cut } from '../network/link-table.js';
import { ServicePeers, signedTransports } from '../observation/service-peers.js';
import { isDataCommand, runDataCommand } from '../store/data-command.js';
import { RunningStore } from '../store/running-store.js';
import type { SupervisedService } from '../supervision/supervisor.js';
import type { ServiceSpec } from '../topology/store-topology.js';
import { isRunning, runningTasks, type ServeTask } from './task-file.js';

/**
 * Runs a command against the store of `nx serve`. The command runs in this process, because the tasks keep the code
 * with which they started, and would not know a field that a later build has added.
 */
export async function runOnServedStore(dataDir: string, task: ServeTask, command: LabCommand): Promise<unknown> {
  if (!isDataCommand(command)) throw needsSupervisor(command, dataDir);
  const secret = await loadClusterSecret(task.secretSource).catch((cause: unknown) => {
    throw new LabError('data-folder', messageOf(cause), { cause });
  });
  await using peers = new ServicePeers(task.specs, signedTransports(secret));
  return await runDataCommand(new ServedStore(dataDir, task.specs, peers), command);
}

function needsSupervisor({ kind }: LabCommand, dataDir: string): LabError {
  const name = kind === 'export' ? 'export --down' : kind;
  const start = ['cut', 'heal', 'fault'].includes(kind) ? 'npm start -- --faults' : 'npm start';
  const restart = ['start', 'mend'].includes(kind)
    ? ' nx serve restarts a dead process when you save a source file.'
    : '';
  const advice = ['down', 'export'].includes(kind)
    ? 'To stop the store, press Ctrl-C in the terminal of nx serve.'
    : `To use ${name}, stop nx serve with Ctrl-C and run: ${start}`;
  return new LabError(
    'not-available',
    `${name} needs the lab's supervisor, but nx serve runs the store on ${dataDir}. Nothing was changed.${restart} ${advice}`,
  );
}

class ServedStore extends RunningStore {
  readonly cuts: readonly Cut[] = [];

  constructor(
    private readonly dataDir: string,
    private readonly specs: readonly ServiceSpec[],
    peers: ServicePeers,
  ) {
    super(peers);
  }

  /** Reads the tasks' files each time, because a build may restart a process during a command. */
  get services(): readonly SupervisedService[] {
    const tasks = runningTasks(this.dataDir);
    return this.specs.map((spec) => {
      const run = tasks.flatMap(({ runs }) => runs[spec.name] ?? []).find(isRunning);
      return { name: spec.name, spec, pid: run?.pid ?? null, state: run === undefined ? 'dead' : 'running' };
    });
  }
}
