import type { LabCommand } from '../control/lab-command.js';
import type { RunningStore } from './running-store.js';

const kinds = [
  'status',
  'correct-toy',
  'explain',
  'import-toys',
  'import-toys-with-options',
  'export-toys',
  'verify',
  'export',
] as const;

/** A command that reads or writes the store's data, and controls no process. */
type DataCommand = Extract<LabCommand, { readonly kind: (typeof kinds)[number] }>;

export function isDataCommand(command: LabCommand): command is DataCommand {
  return kinds.some((kind) => kind === command.kind) && !(command.kind === 'export' && command.down);
}

export async function runDataCommand(store: RunningStore, command: DataCommand): Promise<unknown> {
  switch (command.kind) {
    case 'status':
      return store.condition();
    case 'correct-toy':
      return store.correctToy(command.correction);
    case 'explain':
      return store.explain(command.product);
    case 'import-toys':
    case 'import-toys-with-options': {
      const { list, apply, encoding, listOptions } = command;
      const report = await store.importToys({ list: Buffer.from(list, 'base64'), apply, encoding, listOptions });
      return { ...report, currency: await store.currency() };
    }
    case 'export-toys':
      return store.exportToys();
    case 'verify':
      return store.verify(command);
    case 'export':
      return store.export(command.file);
  }
}
