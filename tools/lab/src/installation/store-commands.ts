import { existsSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { shellWord } from '../hints/shell-word.js';
import { isInImage } from './image.js';
import { installedIn } from './installed-in.js';

/** The shell commands that run the lab, start the store and run the client. */
export interface StoreCommands {
  readonly lab: string;
  readonly up: string;
  readonly client: string;
}

const ofCheckout: StoreCommands = { lab: 'npm run lab --', up: 'npm start --', client: 'npm run client --' };

/** Returns the shell commands with which a user runs the toy store that is installed in `folder`. */
export function commandsIn(
  folder: string | undefined,
  env: NodeJS.ProcessEnv = process.env,
  platform: NodeJS.Platform = process.platform,
): StoreCommands {
  const commands = portableCommandsIn(folder, env);
  if (platform !== 'win32') return commands;
  // In PowerShell, `npm` runs npm.ps1. The default execution policy blocks that script, and some versions of it drop
  // the `--`. The batch file works in both PowerShell and cmd.exe.
  const batch = (command: string): string => command.replace(/^(npm|npx|toystore|toystore-client)(?= |$)/, '$1.cmd');
  return { lab: batch(commands.lab), up: batch(commands.up), client: batch(commands.client) };
}

function portableCommandsIn(folder: string | undefined, env: NodeJS.ProcessEnv): StoreCommands {
  if (isInImage(env)) return commandsInContainer(hostname());
  if (folder === undefined) return ofCheckout;
  const manifest = join(folder, 'package.json');
  // After `npm install --global`, the installation folder has no package.json and the commands are on the PATH.
  if (!existsSync(manifest)) return named('toystore', 'toystore-client');
  const { _npx: run } = JSON.parse(readFileSync(manifest, 'utf8')) as { _npx?: { packages: readonly string[] } };
  if (run === undefined) return named('npx toystore', 'npx toystore-client');
  // The store was started with `npx URL` and is not installed elsewhere. Given only its name, npx would look for it in
  // the registry.
  const packages = run.packages.map((name) => `--package=${shellWord(name)}`).join(' ');
  const [only] = run.packages;
  // npm 12 installs from git only with --allow-git, and passes that setting to its programs in the environment.
  const npx = env['npm_config_allow_git'] ? `npx --allow-git=${env['npm_config_allow_git']}` : 'npx';
  return named(
    run.packages.length === 1 && only !== undefined ? `${npx} ${shellWord(only)}` : `${npx} ${packages} -- toystore`,
    `${npx} ${packages} -- toystore-client`,
  );
}

/** A container's host name is its id by default. With `--network host` it is the machine's, which names no container. */
export function commandsInContainer(hostName: string): StoreCommands {
  const inside = `docker exec ${/^[0-9a-f]{12}$/.test(hostName) ? hostName : 'CONTAINER'}`;
  return named(`${inside} toystore`, `${inside} node apps/client/dist/main.js`);
}

function named(lab: string, client: string): StoreCommands {
  return { lab, up: `${lab} up`, client };
}

const commandsHere = commandsIn(installedIn(import.meta.filename));

/** The program's name in help texts. */
export const programName = commandsHere.lab.endsWith(' run lab --') ? 'lab' : 'toystore';

/** Replaces commands such as `npm run lab --` in a message with their form in this installation, e.g. `toystore`. */
export function asTypedHere(text: string, commands = commandsHere): string {
  if (commands === ofCheckout) return text;
  return text
    .replaceAll(ofCheckout.lab, () => commands.lab)
    .replaceAll(ofCheckout.client, () => commands.client)
    .replaceAll(/\bnpm start( --)?/g, (_, dashes?: string) => (dashes ? commands.up : commands.up.replace(/ --$/, '')));
}
