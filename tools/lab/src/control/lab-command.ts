import { parseDto, ToyCorrection, type ToyListOptions, type TrafficSettings } from '@toystore/contracts';
import { parseTrafficSettings } from '@toystore/demo/traffic';
import { LabError } from '../lab-error.js';
import type { Cut, ProcessPair } from '../network/link-table.js';
import { parseSignal } from '../supervision/kill-signal.js';
import { parseListOptions } from '../toys/list-options.js';
import type { AcknowledgedOrder } from '../verification/acknowledged-orders.js';

type Fields = Readonly<Record<string, unknown>>;

export type LabCommand =
  | { readonly kind: 'status' }
  | { readonly kind: 'kill'; readonly name: string; readonly signal: NodeJS.Signals }
  /** The process to start; without a name every dead one is started. */
  | { readonly kind: 'start'; readonly name?: string }
  /** Lists the commands that a user can try on this store. */
  | { readonly kind: 'suggestions' }
  | { readonly kind: 'pause'; readonly name: string }
  | { readonly kind: 'resume'; readonly name: string }
  | ({ readonly kind: 'cut' } & Cut)
  /** Starts dead processes, resumes paused ones, heals all partitions and disarms all faults. */
  | { readonly kind: 'mend' }
  /** Returns the supervisor's own view of the processes and the simulated shoppers, without querying the store. */
  | { readonly kind: 'watch' }
  /** Arms, shows or clears a fault. `order` is the fault request, which is validated when the command runs. */
  | { readonly kind: 'fault'; readonly name: string; readonly order: Fields }
  | { readonly kind: 'explain'; readonly product: string }
  /** Heals the network partition between the two processes in `pair`, or all partitions if `pair` is omitted. */
  | { readonly kind: 'heal'; readonly pair?: ProcessPair }
  | {
      readonly kind: 'verify';
      readonly restWaitMs: number;
      readonly acknowledged: readonly AcknowledgedOrder[];
      readonly allowUnchecked?: boolean;
    }
  /**
   * Imports a toy list. `list` is the CSV file in base64. An import with options has the kind
   * `import-toys-with-options`.
   */
  | {
      readonly kind: 'import-toys' | 'import-toys-with-options';
      readonly listOptions?: ToyListOptions | undefined;
      readonly list: string;
      readonly apply: boolean;
      readonly encoding?: string | undefined;
    }
  | { readonly kind: 'export-toys' }
  /** Returns the last entries of the replicas' logs, and the messages that they have exchanged since `sinceMs`. */
  | { readonly kind: 'message-trace'; readonly sinceMs?: number }
  | { readonly kind: 'correct-toy'; readonly correction: ToyCorrection }
  /** Runs a step of the guided tour. Without `step`, lists the steps. */
  | { readonly kind: 'tour'; readonly step?: string }
  /** Runs a simulation with the named protocol rule disabled, to show what breaks. Without `name`, lists the rules. */
  | { readonly kind: 'rules'; readonly name?: string }
  /** Starts or stops the simulated shoppers. */
  | { readonly kind: 'traffic'; readonly wish: TrafficSettings | 'stop' }
  /**
   * Exports the store to `file`, an absolute path. With `down`, the store stops accepting orders, and is stopped when
   * the file is complete.
   */
  | { readonly kind: 'export'; readonly file: string; readonly down: boolean }
  | { readonly kind: 'down' };

const idleWaitMsMax = 600_000;

/** Validates a received command. Throws a `LabError` that describes what is wrong with it. */
export function parseLabCommand(value: unknown): LabCommand {
  if (typeof value !== 'object' || value === null) throw invalidCommand('A command must be a JSON object.');
  const fields = value as Fields;
  switch (fields['kind']) {
    case 'status':
    case 'export-toys':
    case 'down':
    case 'suggestions':
    case 'mend':
    case 'watch':
      return { kind: fields['kind'] };
    case 'start':
      return fields['name'] === undefined ? { kind: 'start' } : { kind: 'start', name: text(fields, 'name') };
    case 'pause':
    case 'resume':
      return { kind: fields['kind'], name: text(fields, 'name') };
    case 'kill':
      return { kind: 'kill', name: text(fields, 'name'), signal: parseSignal(text(fields, 'signal')) };
    case 'cut':
      return { kind: 'cut', ...pair(fields), oneWay: flag(fields, 'oneWay'), refuse: flag(fields, 'refuse') };
    case 'fault':
      return { kind: 'fault', name: text(fields, 'name'), order: (fields['order'] ?? {}) as Fields };
    case 'import-toys':
    case 'import-toys-with-options':
      return {
        kind: fields['kind'],
        listOptions: parseListOptions(fields['listOptions']),
        // An empty file is passed on, so that the catalog rejects it with its own message.
        list: fields['list'] === '' ? '' : text(fields, 'list'),
        apply: flag(fields, 'apply'),
        encoding: fields['encoding'] === undefined ? undefined : text(fields, 'encoding'),
      };
    case 'export':
      return { kind: 'export', file: text(fields, 'file'), down: flag(fields, 'down') };
    case 'explain':
      return { kind: 'explain', product: text(fields, 'product') };
    case 'correct-toy':
      return { kind: 'correct-toy', correction: correction(fields['correction']) };
    case 'heal':
      return fields['pair'] === undefined
        ? { kind: 'heal' }
        : { kind: 'heal', pair: pair((fields['pair'] ?? {}) as Fields) };
    case 'message-trace':
      return typeof fields['sinceMs'] === 'number' && fields['sinceMs'] >= 0
        ? { kind: 'message-trace', sinceMs: fields['sinceMs'] }
        : { kind: 'message-trace' };
    case 'tour':
      return fields['step'] === undefined ? { kind: 'tour' } : { kind: 'tour', step: text(fields, 'step') };
    case 'rules':
      return fields['name'] === undefined ? { kind: 'rules' } : { kind: 'rules', name: text(fields, 'name') };
    case 'traffic':
      return {
        kind: 'traffic',
        wish: fields['wish'] === 'stop' ? 'stop' : parseTrafficSettings((fields['wish'] ?? {}) as Fields),
      };
    case 'verify':
      return {
        kind: 'verify',
        restWaitMs: restWaitMs(fields['restWaitMs']),
        acknowledged: acknowledgedOrders(fields['acknowledged']),
        ...(fields['allowUnchecked'] === true && { allowUnchecked: true }),
      };
    default:
      throw invalidCommand(`Unknown command '${String(fields['kind'])}'.`);
  }
}

function invalidCommand(message: string): LabError {
  return new LabError('invalid-command', message);
}

function text(fields: Fields, name: string): string {
  const value = fields[name];
  if (typeof value !== 'string' || value === '')
    throw invalidCommand(`The command's '${name}' must be a non-empty string.`);
  return value;
}

function flag(fields: Fields, name: string): boolean {
  const value = fields[name];
  if (typeof value !== 'boolean') throw invalidCommand(`The command's '${name}' must be true or false.`);
  return value;
}

function pair(fields: Fields): ProcessPair {
  return { a: text(fields, 'a'), b: text(fields, 'b') };
}

function correction(value: unknown): ToyCorrection {
  const parsed = parseDto(ToyCorrection, value);
  if (parsed.ok) return parsed.value;
  const problems = parsed.problems.map(({ pointer, detail }) => `${pointer} ${detail}`.trim());
  throw invalidCommand(`The command's 'correction' is not valid: ${problems.join('; ')}.`);
}

function restWaitMs(value: unknown): number {
  if (Number.isInteger(value) && (value as number) >= 0 && (value as number) <= idleWaitMsMax) return value as number;
  throw invalidCommand(
    `The time to wait for the store to become idle must be a whole number of milliseconds up to ${idleWaitMsMax}.`,
  );
}

function acknowledgedOrders(value: unknown): readonly AcknowledgedOrder[] {
  if (!Array.isArray(value)) throw invalidCommand("The command's 'acknowledged' must be a list.");
  return value.map((entry: unknown) => {
    const { number, name, quantity, note, cost, key, source } = (entry ?? {}) as Fields;
    const known =
      typeof number === 'number' &&
      typeof name === 'string' &&
      typeof quantity === 'number' &&
      typeof source === 'string';
    if (!known) throw invalidCommand('An acknowledged order needs number, name, quantity and source.');
    return {
      number,
      name,
      quantity,
      ...(typeof note === 'string' && { note }),
      ...(typeof cost === 'number' && { cost }),
      source,
      key: typeof key === 'string' ? key : undefined,
    };
  });
}
