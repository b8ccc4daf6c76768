import { runningTasks } from '../serve/task-file.js';
import { isLabAlive, sendCommand } from './control-client.js';
import type { LabCommand } from './lab-command.js';
import { isCopied, readLabFile } from './lab-file.js';

/**
 * Runs a command on the store in `dataDir`, which either a supervisor or `nx serve` runs. A supervisor takes
 * precedence, because `nx serve` may replace a single process of its store.
 */
export async function dispatchCommand(dataDir: string, command: LabCommand): Promise<unknown> {
  const lab = readLabFile(dataDir);
  const [task] = runningTasks(dataDir);
  if (task === undefined || (lab !== undefined && !isCopied(lab, dataDir) && (await isLabAlive(lab))))
    return sendCommand(dataDir, command);
  // These modules are imported lazily, because the services' libraries are slow to load.
  const { parseLabCommand } = await import('./lab-command.js');
  const { runOnServedStore } = await import('../serve/served-commands.js');
  return runOnServedStore(dataDir, task, parseLabCommand(command));
}
