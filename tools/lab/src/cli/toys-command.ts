import { type Command, Option } from 'commander';
import { type ToyImportReport, toyListOptions, type ToyListOptions } from '@toystore/contracts';
import { LabError, messageOf } from '../lab-error.js';
import { isStandardInput, standardStream, writeThrough } from '../moving/file-target.js';
import { findExport } from '../moving/store-file.js';
import { importLines } from '../toys/import-lines.js';
import { readToyList } from '../toys/read-toy-list.js';
import { type ToyExport, unknownImportOutcome } from '../toys/toy-list-transfer.js';
import type { ClientOptions, CommandPorts } from './command-ports.js';
import { unlessInterrupted } from './interrupted-write.js';
import { addToyCorrections } from './toy-corrections.js';
import { typedFile, typedPath } from './typed-path.js';

interface ImportOptions extends ClientOptions {
  readonly dryRun?: boolean;
  readonly encoding?: string;
}

/** Adds `lab toys import FILE` and `lab toys export FILE`. */
export function addToysCommand(program: Command, { command, send, print }: CommandPorts): void {
  const toys = program.command('toys').description('import, export, correct or remove the toys of a running store');
  const importing = command(
    toys,
    'import <file>',
    'add the new toys in a CSV list and update prices from it; existing stock and unlisted toys are unchanged',
  )
    .option('--dry-run', 'only report what would change')
    .option('--encoding <name>', "the list's encoding if it is not UTF-8, such as windows-1252");
  const listOptionsGiven = addListOptions(importing);
  importing.action(async (file: string, options: ImportOptions) => {
    const { dryRun, encoding, env } = options;
    if (file === standardStream && typeof env === 'string' && isStandardInput(typedPath(env)))
      throw new LabError(
        'invalid-command',
        'Standard input cannot provide both the toy list and the settings of --env. Nothing was changed. Put one of them into a file.',
      );
    const list = (await readToyList(typedFile(file))).toString('base64');
    const listOptions = listOptionsGiven();
    const kind = listOptions === undefined ? 'import-toys' : 'import-toys-with-options';
    const sent = send(options, { kind, list, apply: dryRun !== true, encoding, listOptions });
    const report = await (dryRun === true ? sent : unlessInterrupted(sent, unknownImportOutcome));
    print(options, report as ToyImportReport, importLines);
  });
  command(toys, 'export <file>', 'write the toys as a list that can be edited and imported again').action(
    async (typed: string, options: ClientOptions) => {
      const { list } = (await send(options, { kind: 'export-toys' })) as ToyExport;
      const file = typedFile(typed);
      await writeList(file, list);
      print(
        { ...options, written: file },
        { file },
        () => `The toy list was written to ${file === standardStream ? 'standard output' : file}.`,
      );
    },
  );
  addToyCorrections(toys, { command, send, print });
}

/** Adds the options that control how the CSV file is read. The returned function collects those that were given. */
function addListOptions(command: Command): () => ToyListOptions | undefined {
  const added = toyListOptions.map(({ name, value, help }) => {
    const option = new Option(value === undefined ? `--${name}` : `--${name} <${value}>`, help);
    if (value !== undefined) option.argParser((text, earlier: string[] | undefined) => [...(earlier ?? []), text]);
    command.addOption(option);
    return { name, attribute: option.attributeName() };
  });
  return () => {
    const given = added.flatMap(({ name, attribute }) => {
      const values = command.getOptionValue(attribute) as string[] | true | undefined;
      return values === undefined ? [] : [[name, values === true ? ['true'] : values] as const];
    });
    return given.length === 0 ? undefined : Object.fromEntries(given);
  };
}

async function writeList(path: string, list: string): Promise<void> {
  if ((await findExport(path)) !== undefined)
    throw new LabError(
      'invalid-command',
      `${path} is a backup of a store, and a toy list has no orders. Nothing was changed. Choose another file.`,
    );
  try {
    await writeThrough(path, [Buffer.from(list)]);
  } catch (cause) {
    throw new LabError('invalid-command', `The toy list cannot be written: ${messageOf(cause)}`, { cause });
  }
}
