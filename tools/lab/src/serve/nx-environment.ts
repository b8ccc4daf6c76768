import { join } from 'node:path';
import { loadAndExpandDotEnvFile } from 'nx/src/tasks-runner/task-env';

/**
 * Removes the variables that Nx has copied from the settings files into `env`, so that the store's own loader reads
 * them. Nx expands `$` in values, and has no option that keeps the root's files out of a task's environment.
 */
export function unloadNxSettings(checkout: string, env: NodeJS.ProcessEnv): void {
  const files = ['.local.env', '.env.local', '.env'].map((name) => join(checkout, name));
  const readByNx = (base: NodeJS.ProcessEnv) => loadAndExpandDotEnvFile(files, base).parsed ?? {};
  const loaded = Object.keys(readByNx({})).filter((variable) => {
    const { [variable]: value, ...others } = env;
    return value === readByNx(others)[variable];
  });
  for (const variable of loaded) Reflect.deleteProperty(env, variable);
}
