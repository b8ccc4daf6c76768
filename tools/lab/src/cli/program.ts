import { Command, InvalidArgumentError, Option } from 'commander';
import { sendCommand } from '../control/control-client.js';
import type { LabCommand } from '../control/lab-command.js';
import type { FaultedProcess } from '../faults/process-faults.js';
import { LabError } from '../lab-error.js';
import { isStandardOutput } from '../moving/file-target.js';
import type { CutReport } from '../network/fault-network.js';
import type { ProcessPair } from '../network/link-table.js';
import type { ExplainReport } from '../observation/explain-product.js';
import { acceptsOrders, type StatusReport } from '../observation/status-report.js';
import { parseSignal } from '../supervision/kill-signal.js';
import type { HealReport } from '../store/local-store.js';
import { redactEngine } from '../store/redact-engine.js';
import type { NamedProcess } from '../supervision/supervisor.js';
import type { VerifyReport } from '../verification/verify-report.js';
import { idleWaitMsDefault } from '../verification/verify-store.js';
import { asTypedHere, programName } from '../installation/store-commands.js';
import { defaultDataDir, defaultPort } from '../store/defaults.js';
import { commandsForStore } from '../hints/commands-for-store.js';
import type { ClientOptions, PrintOptions } from './command-ports.js';
import { type EnvironmentFile, typedEnvironmentFile } from './environment-file.js';
import { faultLines } from './fault-lines.js';
import { addHelpNotes } from './help-notes.js';
import { printResult, type StoreOptions } from './output.js';
import { cutLines, statusTable, verifyTables } from './tables.js';
import { explanationLines } from './explanation-lines.js';
import { addMovingCommands, type ExportOffline, type ImportStore } from './moving-commands.js';
import { readOrders } from './order-files.js';
import { addToysCommand } from './toys-command.js';
import { typedPath } from './typed-path.js';
import type { UpOptions } from './up.js';

interface FaultSettings {
  readonly at?: string;
  readonly hit?: number;
  readonly ms?: number;
  readonly bytes?: number;
}

interface VerifySettings {
  readonly orders?: readonly string[];
  readonly wait: number;
  readonly allowUnchecked?: boolean;
}

/** The dependencies of the command line, which tests replace with fakes. */
export interface ProgramPorts {
  readonly send: typeof sendCommand;
  /** Like `send`, for processes that the lab did not start. Their addresses come from the environment file. */
  readonly sendToMembers: (environmentFile: EnvironmentFile, command: LabCommand) => Promise<unknown>;
  readonly up: (options: UpOptions) => Promise<void>;
  readonly importStore: ImportStore;
  readonly exportOffline: ExportOffline;
  /** Runs the demo and resolves to the exit code, which is 0 if every step of the tour succeeded. */
  readonly demo: () => Promise<number>;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  /** Called before a command runs, with the location of the toy store that the command acts on. */
  readonly onStore?: (store: StoreOptions) => void;
  /** Called with the exit code if it is not 0. */
  readonly exitCode: (code: number) => void;
}

/** Builds the `lab` command line. A rejected command throws a {@link LabError}. */
export function labProgram(ports: ProgramPorts): Command {
  const program = new Command(programName)
    .description('Starts, supervises, kills, pauses and verifies the processes of a local toy store.')
    .showHelpAfterError(asTypedHere('(see: npm run lab -- --help)'))
    // Commander repeats an argument that it rejects, and its errors may go to a service's log.
    .configureOutput({ outputError: (text, write) => write(text.replaceAll(/\w+:\/\/\S*/g, redactEngine)) })
    .exitOverride()
    .hook('preAction', (_, command) => ports.onStore?.(command.opts<StoreOptions>()));

  program
    .command('up')
    .description(asTypedHere('start the store and run it until Ctrl-C (npm start)'))
    .addOption(
      new Option('--port <port>', "the first frontend's port P; by default, the store also uses P+1 to P+13")
        .argParser(wholeNumber)
        .default(defaultPort)
        .env('PORT'),
    )
    .option('--frontends <count>', 'how many frontends, 1 to 5; the second is on P+3, the third on P+5', wholeNumber, 1)
    .option(
      '--catalogs <count>',
      'how many catalog replicas: 1, 3 or 5, or 1 to 5 with --engine; one is the leader and the others stand by for failover (default: the number that the store was created with, or 1 for a new store)',
      wholeNumber,
    )
    .option('--data-dir <dir>', "folder for the processes' state and logs", typedPath, defaultDataDir)
    .addOption(
      new Option(
        '--engine <url>',
        'store orders and stock on a server: postgres://user@host/database or etcd://host:2379,… (default: in the data folder)',
      ).env('ENGINE'),
    )
    .addOption(
      new Option(
        '--currency <code>',
        'the ISO 4217 code of all prices, such as EUR (default: the stored one, or USD)',
      ).env('CURRENCY'),
    )
    .option('--no-restock', 'leave sold-out toys sold out, until a start with RESTOCK=on')
    .option('--faults', 'enable fault injection, which the cut, heal and fault commands need')
    .action(({ faults = false, engine, currency, restock, ...options }: UpOptions) =>
      ports.up({
        ...options,
        faults,
        ...(engine && { engine }),
        ...(currency && { currency }),
        ...(!restock && { restock: false }),
      }),
    );

  program
    .command('demo')
    .description(
      'start a temporary store, run the guided tour and stop the store; exit code 1 if a guarantee is violated',
    )
    .action(async () => {
      const exitCode = await ports.demo();
      if (exitCode !== 0) ports.exitCode(exitCode);
    });

  const print = <T>(options: PrintOptions, result: T, text: (result: T) => string): void => {
    const stdout = options.written !== undefined && isStandardOutput(options.written) ? ports.stderr : ports.stdout;
    printResult({ json: options.json === true, stdout, stderr: ports.stderr }, result, () =>
      commandsForStore(text(result), options),
    );
  };
  const send = ({ env, dataDir }: ClientOptions, command: LabCommand): Promise<unknown> =>
    env === undefined ? ports.send(dataDir, command) : ports.sendToMembers(typedEnvironmentFile(env), command);
  const sendAndPrint = async <T>(
    options: ClientOptions,
    command: LabCommand,
    text: (result: T) => string,
  ): Promise<void> => print(options, (await send(options, command)) as T, text);
  const clientCommandIn = (parent: Command, nameAndArguments: string, description: string): Command =>
    parent
      .command(nameAndArguments)
      .description(description)
      .option('--data-dir <dir>', 'the data folder of the running store', typedPath, defaultDataDir)
      .option(
        '--env <file>',
        'the environment file of a store that the lab did not start (status, verify, export, toys)',
      )
      .option('--json', 'print one JSON document on stdout');
  const clientCommand = (nameAndArguments: string, description: string): Command =>
    clientCommandIn(program, nameAndArguments, description);

  clientCommand('status', 'show the state of each process')
    .option('--check', 'exit with code 1 unless orders are accepted; places no order')
    .action(async (options: ClientOptions & { check?: boolean }) => {
      const report = (await send(options, { kind: 'status' })) as StatusReport;
      print(options, report, statusTable);
      const isRejected = report.services.some(({ rejection }) => rejection !== undefined);
      if (options.check ? !acceptsOrders(report) : isRejected) ports.exitCode(1);
    });
  clientCommand(
    'explain <product>',
    'explain for each frontend why a request for a product would hit or miss its cache',
  ).action((product: string, options: ClientOptions) =>
    sendAndPrint<ExplainReport>(options, { kind: 'explain', product }, explanationLines),
  );
  clientCommand(
    'kill <name>',
    "kill a process by name, or 'leader' or 'catalog-leader'; it stays down until you start it",
  )
    .option('--signal <signal>', 'the signal to send', 'KILL')
    .action((name: string, options: ClientOptions & { signal: string }) => {
      const signal = parseSignal(options.signal);
      return sendAndPrint<NamedProcess>(
        options,
        { kind: 'kill', name, signal },
        ({ name, pid }) => `${name} (pid ${pid}) was sent ${signal}. To start it again: npm run lab -- start ${name}`,
      );
    });
  clientCommand('start [name]', 'start a dead process, or all dead processes if no name is given').action(
    (name: string | undefined, options: ClientOptions) =>
      name === undefined
        ? sendAndPrint<{ started: readonly NamedProcess[] }>(options, { kind: 'start' }, ({ started }) =>
            startedLines(started),
          )
        : sendAndPrint<NamedProcess>(options, { kind: 'start', name }, (started) => startedLines([started])),
  );
  clientCommand(
    'pause <name>',
    "pause a process by name, or 'leader' or 'catalog-leader' (SIGSTOP; not on Windows)",
  ).action((name: string, options: ClientOptions) =>
    sendAndPrint<NamedProcess>(
      options,
      { kind: 'pause', name },
      ({ name, pid }) => `${name} (pid ${pid}) is paused. To resume it: npm run lab -- resume ${name}`,
    ),
  );
  clientCommand('resume <name>', 'resume a paused process').action((name: string, options: ClientOptions) =>
    sendAndPrint<NamedProcess>(
      options,
      { kind: 'resume', name },
      ({ name, pid }) => `${name} (pid ${pid}) was resumed.`,
    ),
  );
  clientCommand(
    'cut <a> <b>',
    "partition the network between two processes; <a> may be 'leader', and <b> may be 'replicas' for all other order replicas; needs a store started with --faults",
  )
    .option('--one-way', 'drop only the traffic from <a> to <b>, both requests and responses')
    .option('--refuse', 'reset and refuse connections instead of letting them hang')
    .action((a: string, b: string, options: ClientOptions & { oneWay?: boolean; refuse?: boolean }) =>
      sendAndPrint<CutReport>(
        options,
        { kind: 'cut', a, b, oneWay: options.oneWay === true, refuse: options.refuse === true },
        cutLines,
      ),
    );
  clientCommand(
    'fault <name> [kind]',
    "inject a fault into an order replica, 'leader' or a catalog; needs a store started with --faults",
  )
    .option('--at <point>', 'for kill: the point at which the process is killed')
    .option('--hit <n>', 'for kill: wait until the point is reached for the nth time from now (default 1)', wholeNumber)
    .option('--ms <n>', 'for block and slow-sync: the duration in milliseconds', wholeNumber)
    .option('--bytes <n>', 'for disk-full: how many more bytes can be written (default 0)', wholeNumber)
    .action((name: string, kind: string | undefined, options: ClientOptions & FaultSettings) => {
      const { at, hit, ms, bytes } = options;
      return sendAndPrint<FaultedProcess>(
        options,
        { kind: 'fault', name, order: { kind: kind ?? 'show', at, hit, ms, bytes } },
        faultLines,
      );
    });
  addToysCommand(program, { command: clientCommandIn, send, print });
  clientCommand('mend', 'start dead processes, resume paused ones, heal partitions and disarm faults').action(
    (options: ClientOptions) =>
      sendAndPrint<HealReport>(options, { kind: 'mend' }, ({ resumed, disarmed = [], started }) =>
        [
          ...resumed.map(({ name }) => `${name} was resumed.`),
          ...disarmed.map(({ name }) => `The faults of ${name} were disarmed.`),
          startedLines(started),
        ].join('\n'),
      ),
  );
  addMovingCommands(program, { ...ports, command: clientCommandIn, send, print, wholeNumber });
  clientCommand('heal [a] [b]', 'heal the partition between two processes, or all partitions if none is named').action(
    (a: string | undefined, b: string | undefined, options: ClientOptions) =>
      sendAndPrint<CutReport>(options, { kind: 'heal', ...pairOf(a, b) }, cutLines),
  );
  clientCommand('verify', 'wait until the store is idle and check every invariant; exit code 1 if one is violated')
    .option(
      '--orders <files...>',
      "clients' order files, an orders.csv or an export: every order in them must exist, with the same cost if both sides have one",
    )
    .option('--wait <ms>', 'how long to wait for the store to become idle', wholeNumber, idleWaitMsDefault)
    .option('--allow-unchecked', 'do not fail because of replicas that are dead or paused')
    .action(async (options: ClientOptions & VerifySettings) => {
      const warn = (message: string): void => ports.stderr(`Warning: ${message}`);
      const acknowledged = (await Promise.all((options.orders ?? []).map((file) => readOrders(file, warn)))).flat();
      const { wait: restWaitMs, allowUnchecked = false } = options;
      const report = (await send(options, {
        kind: 'verify',
        restWaitMs,
        acknowledged,
        allowUnchecked,
      })) as VerifyReport;
      print(options, report, verifyTables);
      if (!report.ok) ports.exitCode(1);
    });
  clientCommand('down', 'stop the store, as Ctrl-C in its terminal does').action((options: ClientOptions) =>
    sendAndPrint<{ pid: number }>(options, { kind: 'down' }, () => 'The store has stopped.'),
  );
  addHelpNotes(program);
  return program;
}

function startedLines(started: readonly NamedProcess[]): string {
  if (started.length === 0) return 'No process is dead.';
  return started.map(({ name, pid }) => `${name} was started (pid ${pid}).`).join('\n');
}

function pairOf(a: string | undefined, b: string | undefined): { pair?: ProcessPair } {
  if (a === undefined) return {};
  if (b === undefined)
    throw new LabError(
      'invalid-command',
      `Name both processes of the cut: npm run lab -- heal ${a} <b>. To heal every cut, omit both names.`,
    );
  return { pair: { a, b } };
}

function wholeNumber(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('It must be a whole number.');
  return Number(text);
}
