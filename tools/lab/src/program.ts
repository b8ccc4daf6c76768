import 'reflect-metadata';
import { CommanderError } from 'commander';
import { addContainerRules } from './cli/container-rules.js';
import { endProcess } from './cli/end-process.js';
import { exitOnUnhandledSignals } from './cli/exit-on-signals.js';
import { printFailure, type StoreOptions } from './cli/output.js';
import { labProgram } from './cli/program.js';
import { loadLabSettings, readMembersFile } from './cli/settings-files.js';
import { dispatchCommand } from './control/dispatch-command.js';
import { containerOf } from './installation/image.js';

const stdout = (text: string): void => void process.stdout.write(`${text}\n`);
const stderr = (text: string): void => void process.stderr.write(`${text}\n`);

export async function main(): Promise<void> {
  // The reader of the output has ended (npm start | head), or the terminal was closed. Neither is a failure of the lab.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
  });
  // There is nowhere to report that standard error cannot be written, and a lost warning must not end the command.
  process.stderr.on('error', () => undefined);

  let store: StoreOptions = {};
  const program = labProgram({
    send: dispatchCommand,
    sendToMembers: async (file, command) => {
      const { runOnMembers } = await import('./store/member-store.js');
      return runOnMembers(readMembersFile(file), command, stderr);
    },
    // These modules are imported lazily, because the services' libraries take half a second to load and other commands
    // do not need them.
    up: async (options) => (await import('./cli/up.js')).up({ ...options, log: stdout }),
    importStore: async (options) => (await import('./cli/import-store.js')).importStore(options),
    exportOffline: async ({ environmentFile, ...options }) => {
      const settings = environmentFile === undefined ? {} : readMembersFile(environmentFile);
      return (await import('./moving/export-offline.js')).exportOffline({ ...options, settings });
    },
    demo: async () => (await import('./cli/demo.js')).demo({ log: stdout }),
    stdout,
    stderr,
    onStore: (named) => (store = named),
    exitCode: (code) => (process.exitCode = code),
  });

  const container = containerOf(process.argv[1] ?? '', process.env);
  if (container !== undefined) addContainerRules(program, { kind: container, env: process.env });
  if (container !== undefined && process.pid === 1) exitOnUnhandledSignals();

  // Only `up` and `import` start the user's store, and neither does so in a service's container. Other commands find
  // the running store through its data folder.
  if (container === undefined || container === 'store')
    program.hook('preSubcommand', (_, command) => {
      if (['up', 'import'].includes(command.name())) for (const notice of loadLabSettings()) stderr(notice);
    });

  try {
    await program.parseAsync();
  } catch (error) {
    // Commander has already printed its message. The exit code is 2 for an invalid command line, and 0 for --help.
    if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : 2;
    else process.exitCode = printFailure({ json: process.argv.includes('--json'), stdout, stderr }, error, store);
  }
  endProcess();
}
