// Prints the settings of the built services as JSON. It runs as its own process, because loading a service's
// configuration changes the environment.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { capitalized } from './markdown.js';
import { exitWith, workspace } from './workspace.js';

export interface PrintedSetting {
  /** The name of the property in the schema. */
  readonly key: string;
  readonly variable: string;
  /** Describes the valid values. */
  readonly wanted: string;
  readonly default: string | undefined;
  /** Why `npm start` rejects the variable, if it does. */
  readonly rejection: string | undefined;
}

type Schema = Record<string, Pick<PrintedSetting, 'variable' | 'wanted'>>;
const load = async <T>(path: string): Promise<T> => (await import(pathToFileURL(join(workspace, path)).href)) as T;

const { defaultsOf } = await load<{ defaultsOf(schema: Schema, config: unknown): Record<string, string> }>(
  'libs/service/dist/testing/index.js',
);
const { decidedByTheLab } = await load<{ decidedByTheLab: Record<string, string> }>(
  'tools/lab/dist/cli/store-settings.js',
);

const printed: PrintedSetting[][] = [];
for (const app of process.argv.slice(2)) {
  const module = await load<{ schema: Schema } & Record<string, (env: object) => unknown>>(
    `apps/${app}/dist/config/${app}.config.js`,
  );
  // A service derives some defaults from other settings, so get the defaults by reading its configuration from an empty
  // environment.
  const defaults = defaultsOf(module.schema, module[`read${capitalized(app)}Config`]?.({}));
  printed.push(
    Object.entries(module.schema).map(([key, { variable, wanted }]) => ({
      key,
      variable,
      wanted,
      default: defaults[variable],
      rejection: decidedByTheLab[variable],
    })),
  );
}
exitWith(printed);
