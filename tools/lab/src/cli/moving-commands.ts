import { type Command, Option } from 'commander';
import { counted } from '../counted.js';
import { shellWord } from '../hints/shell-word.js';
import { LabError } from '../lab-error.js';
import type { OfflineExportReport } from '../moving/export-offline.js';
import type { ExportReport } from '../moving/export-store.js';
import type { ExportedSettings } from '../moving/exported-settings.js';
import { isStream, standardStream } from '../moving/file-target.js';
import { exportStaged } from '../moving/staged-file.js';
import { defaultDataDir } from '../store/defaults.js';
import { hasPassword, redactEngine } from '../store/redact-engine.js';
import type { ClientOptions, CommandPorts } from './command-ports.js';
import { containerSettings, type EnvironmentFile, settingsName, typedEnvironmentFile } from './environment-file.js';
import { importHint } from './import-hint.js';
import { offlineExportLines, reconciliationLines } from './export-lines.js';
import { typedFile, typedPath } from './typed-path.js';

interface ExportOptions extends ClientOptions {
  readonly down?: boolean;
  readonly offline?: boolean;
}

interface ImportOptions extends ClientOptions {
  readonly dryRun?: boolean;
  readonly replace?: boolean;
  readonly engine?: string;
  readonly catalogs?: number;
}

export interface ImportReport extends ExportedSettings {
  readonly dataDir: string;
  readonly orders: number;
  readonly products: number;
  /** True if `--env` selected a PostgreSQL or etcd server, which now has the data of all machines. */
  readonly isOnServer?: true;
  /** Where `--replace` has moved the old members, and how many orders their CSV copy has. */
  readonly replaced?: { readonly folder: string; readonly orders: number; readonly wasOnServer?: boolean };
}

/**
 * Imports an export file into a new toy store, verifies the data and stops the store. `dryRun` only verifies. With
 * `environmentFile`, it creates only the members of one machine of the store that this file describes.
 */
export type ImportStore = (options: {
  readonly dryRun?: boolean;
  readonly replace?: boolean;
  readonly file: string;
  readonly dataDir: string;
  readonly environmentFile?: EnvironmentFile;
  readonly engine?: string;
  readonly catalogs?: number;
}) => Promise<ImportReport>;

/** Exports the stopped members in a data folder. The environment file provides the shop settings. */
export type ExportOffline = (options: {
  readonly file: string;
  readonly dataDir: string;
  readonly environmentFile?: EnvironmentFile;
}) => Promise<OfflineExportReport>;

interface MovingPorts extends CommandPorts {
  readonly importStore: ImportStore;
  readonly exportOffline: ExportOffline;
  readonly exitCode: (code: number) => void;
  readonly wholeNumber: (text: string) => number;
}

/** Adds `lab export FILE` and `lab import FILE`, which back up, restore and move a store. */
export function addMovingCommands(program: Command, ports: MovingPorts): void {
  addExportCommand(program, ports);
  addImportCommand(program, ports);
}

function addExportCommand(program: Command, { command, send, exportOffline, print, exitCode }: MovingPorts): void {
  command(
    program,
    'export <file>',
    'write the orders, idempotency keys and stock of the store to a file, to back it up, recover it or move it',
  )
    .option('--down', 'stop accepting orders, and stop the store when the file is complete')
    .addOption(
      new Option('--offline', 'read the stopped order replicas and catalogs in --data-dir, and change none').conflicts(
        'down',
      ),
    )
    .action(async (typed: string, options: ExportOptions) => {
      const { down = false, dataDir, env } = options;
      const file = typedFile(typed);
      const isStreamed = isStream(file);
      const output = { ...options, written: file };
      const text = ({ orders, products, previous }: ExportReport, lines: readonly string[]): string =>
        [
          `${isStreamed ? 'The export' : file} has ${contents(orders, products)}. ${lines.join('\n')}`,
          ...(previous
            ? [`The file's previous export may have data that this one lacks, and was saved as ${previous}.`]
            : []),
          importHint({
            file: isStreamed ? undefined : file,
            environmentFile: typeof env === 'string' ? env : undefined,
          }),
        ].join('\n');
      if (options.offline) {
        const report = await exportOffline({
          file,
          dataDir,
          ...(env && { environmentFile: typedEnvironmentFile(env) }),
        });
        print(output, report, () => text(report, offlineExportLines(report)));
        if (report.problems) exitCode(1);
        return;
      }
      const exportTo = async (path: string): Promise<ExportReport> =>
        (await send(options, { kind: 'export', file: path, down }).catch(suggestOffline)) as ExportReport;
      const report = await (isStreamed && env === undefined
        ? exportStaged({ file, dataDir, down }, exportTo)
        : exportTo(file));
      print(output, report, () =>
        text(report, [
          down ? 'The store has stopped.' : 'Orders placed from now on are not included.',
          ...reconciliationLines(report),
          ...(report.unread
            ? [`${report.unread.join(', ')} did not respond, and may have later orders that the file lacks.`]
            : []),
        ]),
      );
    });
}

function suggestOffline(error: unknown): never {
  if (!(error instanceof LabError) || !['no-leader', 'no-store'].includes(error.code)) throw error;
  const outcome = error.code === 'no-leader' ? 'Nothing was exported, and the store was not stopped. ' : '';
  throw error.reworded(
    (message) =>
      `${message}\n${outcome}To export a store that is stopped, or that has lost its majority for good, use --offline (docs/store/backup.md). A store on PostgreSQL or etcd can be exported only while it runs and its server accepts writes.`,
  );
}

function addImportCommand(program: Command, { importStore, print, wholeNumber }: MovingPorts): void {
  program
    .command('import <file>')
    .description('create a new store from an export file and verify it; the store is left stopped')
    .option('--data-dir <dir>', 'the folder of the new store', typedPath, defaultDataDir)
    .option(
      '--env <file>',
      "the environment file of a store on several machines: create only this machine's order replica and catalog",
    )
    .addOption(
      new Option('--engine <url>', 'store orders and stock on a PostgreSQL or etcd server, as with npm start').env(
        'ENGINE',
      ),
    )
    .option('--replace', 'move the stopped store in --data-dir into a subfolder, and put the new one in its place')
    .option('--catalogs <count>', 'how many catalogs the new store has', wholeNumber)
    .option('--dry-run', 'only validate the file, and with --replace also check the old store; change nothing')
    .option('--json', 'print one JSON document on stdout')
    .action(async (file: string, options: ImportOptions, command: Command) => {
      const { dataDir, env, engine, catalogs, replace, dryRun = false } = options;
      if (env !== undefined && (replace || !dryRun)) requireMachineOptions(command);
      const report = await importStore({
        ...(dryRun && { dryRun }),
        ...(replace && { replace }),
        file: typedFile(file),
        dataDir,
        ...(env !== undefined && { environmentFile: typedEnvironmentFile(env) }),
        ...(engine && { engine }),
        ...(catalogs !== undefined && { catalogs }),
      });
      print(options, report, ({ orders, products, isOnServer }) => {
        const imported = contents(orders, products);
        if (dryRun)
          return `${file === standardStream ? 'The export' : file} is valid: it has ${imported}, and every invariant holds. Nothing was written.`;
        const result =
          env === undefined
            ? `The store in ${dataDir} has ${imported}, as exported; every invariant holds. Start it: npm start -- --data-dir ${shellWord(dataDir)}${engine ? engineHint(engine) : ''}`
            : isOnServer
              ? `The server in ${settingsName(env)} has ${imported}, as exported; every invariant holds. If the old store has later orders, accept their loss on every replica (docs/store/database.md#restore-a-store-on-a-server). Then start the services on all machines, without another import.`
              : `This machine's order replica and catalog in ${dataDir} have ${imported}, as exported; every invariant holds. Import the same file on each of the other machines, and then start the services on all of them. Keep any other machine of the old store off.`;
        return [result, ...replacedLines(report, options), ...restockLines(report), reissueWarning(orders)].join('\n');
      });
    });
}

/** Throws if an import with `--env` lacks its folder, or has an option that the environment file decides. */
function requireMachineOptions(command: Command): void {
  const isTyped = (option: string): boolean => command.getOptionValueSource(option) === 'cli';
  const reject = (problem: string): never => {
    throw new LabError('invalid-command', `${problem} Nothing was changed.`);
  };
  if (!isTyped('dataDir'))
    reject("With --env, add --data-dir with the folder for this machine's data, such as /var/lib/toystore.");
  if (isTyped('engine') || isTyped('catalogs'))
    reject(
      `${command.getOptionValue('env') === containerSettings ? "The container's settings select" : 'With --env, the file selects'} the engine and the catalogs. Omit --engine and --catalogs.`,
    );
}

function contents(orders: number, products: number): string {
  return `${counted(orders, 'order')} and ${counted(products, 'product')}`;
}

function replacedLines({ replaced }: ImportReport, { env, engine }: ImportOptions): readonly string[] {
  if (replaced === undefined) return [];
  const members = env === undefined ? "store's folders" : 'order replica and catalog';
  const moved =
    'THE NEW STORE IS ON LOCAL DISKS, but the old one was on PostgreSQL or etcd. To keep it there, repeat this import with --engine.';
  return [`The old ${members} are now in ${replaced.folder}.`, ...(replaced.wasOnServer && !engine ? [moved] : [])];
}

const catalogDefaults: Readonly<Record<string, number>> = { RESTOCK_LEVEL: 100, RESTOCK_INTERVAL_MS: 10_000 };

/** Describes the restocking settings that the catalog does not store, or that the file lacks. */
function restockLines({ isRestocking, restockLevel, restockIntervalMs }: ExportedSettings): readonly string[] {
  if (isRestocking === false) return [];
  const settings = Object.entries({ RESTOCK_LEVEL: restockLevel, RESTOCK_INTERVAL_MS: restockIntervalMs })
    .flatMap(([variable, value]) =>
      value === undefined || value === catalogDefaults[variable] ? [] : `${variable}=${value}`,
    )
    .join(' and ');
  return [
    ...(isRestocking
      ? []
      : [
          'The file has no RESTOCK setting, so sold-out toys are refilled. If the old store ran with RESTOCK=off, set that for the first start.',
        ]),
    ...(settings ? [`The exported store had ${settings}. Give the new store the same settings.`] : []),
  ];
}

/** Order numbers start at 0 and have no gaps, so the count of orders is the next number. */
function reissueWarning(orders: number): string {
  return `The next order gets number ${orders}. If the old store accepted orders after the export, they are lost and their numbers are issued again. A retry with one of their idempotency keys places a new order (docs/store/backup.md#account-for-lost-orders).`;
}

function engineHint(engine: string): string {
  const flag = ` --engine ${shellWord(redactEngine(engine))}`;
  return hasPassword(engine) ? `${flag}, with its password in ENGINE_PASSWORD or ENGINE_PASSWORD_FILE` : flag;
}
