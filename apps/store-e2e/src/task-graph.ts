import { exec } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

export const workspace = fileURLToPath(new URL('../../../', import.meta.url));

type Targets = Record<string, { options?: { command?: string } }>;
export interface TaskGraph {
  readonly graph: { nodes: Record<string, { type: string; data: { root: string; targets: Targets } }> };
  readonly tasks: {
    tasks: Record<
      string,
      { target: { project: string; target: string }; overrides: { __overrides_unparsed__: string[] } }
    >;
  };
}

/** Returns the tasks that an Nx command would run. */
export async function taskGraph(command: string): Promise<TaskGraph> {
  const { stdout } = await promisify(exec)(`npx nx ${command} --graph=stdout`, { cwd: workspace, maxBuffer: 2 ** 26 });
  return JSON.parse(stdout) as TaskGraph;
}
