import { type Command, Option } from 'commander';
import { counted } from '../counted.js';
import { shellWord } from '../hints/shell-word.js';
import type { ExportReport } from '../moving/export-store.js';
import { defaultDataDir } from '../store/defaults.js';
import { hasPassword, redactEngine } from '../store/redact-engine.js';
import type { ClientOptions, CommandPorts } from './command-ports.js';
import { typedPath } from './typed-path.js';

interface ImportOptions extends ClientOptions {
  readonly dryRun?: boolean;
  readonly engine?: string;
  readonly catalogs?: number;
}

export interface ImportReport {
  readonly dataDir: string;
  readonly orders: number;
  readonly products: number;
  /** The exported store's currency. The import does not apply it, so the new store must be configured with it. */
  readonly currency?: string;
}

/** Imports an export file into a new toy store, verifies the data and stops the store. `dryRun` also deletes it. */
export type ImportStore = (options: {
  readonly dryRun?: boolean;
  readonly file: string;
  readonly dataDir: string;
  readonly engine?: string;
  readonly catalogs?: number;
}) => Promise<ImportReport>;

interface MovingPorts extends CommandPorts {
  readonly importStore: ImportStore;
  readonly wholeNumber: (text: string) => number;
}

/** Adds `lab export FILE` and `lab import FILE`, which move a store to another folder, machine or engine. */
export function addMovingCommands(program: Command, ports: MovingPorts): void {
  const { command, send, importStore, print, wholeNumber } = ports;
  command(
    program,
    'export <file>',
    'write the orders, idempotency keys and stock of the running store to a file, to back it up or to move it',
  )
    .option('--down', 'stop accepting orders, and stop the store when the file is complete')
    .action(async (typed: string, options: ClientOptions & { down?: boolean }) => {
      const { down = false } = options;
      const report = await send(options, { kind: 'export', file: typedPath(typed), down });
      print(options, report as ExportReport, ({ file, orders, products }) =>
        [
          `${file} has ${contents(orders, products)}. ${down ? 'The store has stopped.' : 'Orders placed from now on are not included.'}`,
          `To create a store from this file: npm run lab -- import ${shellWord(file)} --data-dir DIR`,
        ].join('\n'),
      );
    });
  program
    .command('import <file>')
    .description('create a new store from an export file and verify it; the store is left stopped')
    .option('--data-dir <dir>', 'the folder of the new store', typedPath, defaultDataDir)
    .addOption(
      new Option('--engine <url>', 'store orders and stock on a PostgreSQL or etcd server, as with npm start').env(
        'ENGINE',
      ),
    )
    .option('--catalogs <count>', 'how many catalogs the new store has', wholeNumber)
    .option('--dry-run', 'only validate the file: import it into a temporary folder, then remove that folder')
    .option('--json', 'print one JSON document on stdout')
    .action(async (file: string, options: ImportOptions) => {
      const { dataDir, engine, catalogs, dryRun = false } = options;
      const report = await importStore({
        ...(dryRun && { dryRun }),
        file: typedPath(file),
        dataDir,
        ...(engine && { engine }),
        ...(catalogs !== undefined && { catalogs }),
      });
      print(options, report, ({ orders, products, currency = 'USD' }) =>
        dryRun
          ? `${file} is valid: a temporary store imported its ${contents(orders, products)}, and every invariant held. The temporary store was removed.`
          : `The store in ${dataDir} has ${contents(orders, products)}, as exported; every invariant holds. Start it: npm start -- --data-dir ${shellWord(dataDir)}${currency === 'USD' ? '' : ` --currency ${currency}`}${engine ? engineHint(engine) : ''}\n${reissueWarning(orders)}`,
      );
    });
}

function contents(orders: number, products: number): string {
  return `${counted(orders, 'order')} and ${counted(products, 'product')}`;
}

/** Order numbers start at 0 and have no gaps, so the count of orders is the next number. */
function reissueWarning(orders: number): string {
  return `The next order gets number ${orders}. If the old store accepted orders after the export, they are lost and their numbers are issued again. A retry with one of their idempotency keys places a new order (docs/store/deploy.md#restore).`;
}

function engineHint(engine: string): string {
  const flag = ` --engine ${shellWord(redactEngine(engine))}`;
  return hasPassword(engine) ? `${flag}, with its password in ENGINE_PASSWORD or ENGINE_PASSWORD_FILE` : flag;
}
