import { LabError } from '../lab-error.js';

/** The variables that the lab sets for each process, with the explanation shown to a user who sets one. */
export const decidedByTheLab: Readonly<Record<string, string>> = {
  NODE_ID: 'the lab assigns each process its own id',
  DATA_DIR: 'each process uses its own subfolder of --data-dir',
  INTERNAL_PORT: 'the internal port is the frontend’s port (--port) plus 1',
  MEMBERS: 'the order replicas’ ports are derived from --port',
  CATALOG_URL: 'the catalog’s port is derived from --port',
  CATALOG_MEMBERS: 'the catalogs’ ports are derived from --port, and --catalogs sets their number',
  CALLBACK_URL: 'the frontends’ internal ports are derived from --port',
};

/** The host variables of the shop's processes. Their supervisor also needs them, to call those processes. */
const hosts = ['HOST', 'INTERNAL_HOST'] as const;
/**
 * The variables that contain a path. A relative path is resolved against the folder in which the user typed the
 * command, not against the working directory of the processes.
 */
export const pathVariables: readonly string[] = [
  'TOYS_CSV',
  'CLUSTER_SECRET_FILE',
  'ENGINE_PASSWORD_FILE',
  'ENGINE_CA_FILE',
  'ENGINE_CERT_FILE',
  'ENGINE_KEY_FILE',
];

/**
 * Returns the settings in the user's environment that the lab has to know or resolve. The processes inherit all other
 * variables unchanged.
 *
 * @throws LabError that lists all variables that the user has set although the lab assigns them per process
 */
export function storeSettings(env: NodeJS.ProcessEnv, pathOf: (path: string) => string): Record<string, string> {
  const conflicts = Object.entries(decidedByTheLab).filter(([variable]) => env[variable]);
  if (conflicts.length > 0) {
    const reasons = conflicts.map(([variable, reason]) => `  ${variable}=${env[variable]}: ${reason}.`);
    throw new LabError(
      'invalid-command',
      ['npm start cannot use these settings; nothing was started. Unset them:', ...reasons].join('\n'),
    );
  }
  const given = (variables: readonly string[], read = (value: string): string => value): [string, string][] =>
    variables.flatMap((variable) => (env[variable] ? [[variable, read(env[variable])]] : []));
  return Object.fromEntries([...given(hosts), ...given(pathVariables, pathOf)]);
}
