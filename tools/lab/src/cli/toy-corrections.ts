import { randomUUID } from 'node:crypto';
import {
  correctedQuantityMax,
  parsePriceCents,
  parseProductName,
  priceCentsMax,
  productNameRule,
  toDecimal,
  type ToyCorrection,
  type ToyCorrectionReport,
} from '@toystore/contracts';
import { type Command, InvalidArgumentError } from 'commander';
import { unknownOutcome } from '../corrections/correct-toy.js';
import { LabError } from '../lab-error.js';
import type { ClientOptions, CommandPorts } from './command-ports.js';
import { unlessInterrupted } from './interrupted-write.js';

type CorrectionOptions = ClientOptions & {
  readonly quantity?: number;
  readonly add?: number;
  /** The price in cents. */
  readonly price?: number;
  readonly key?: string;
};

const keyHelp = 'repeat a command whose outcome is unknown, with the key from its error message';

/** Adds `lab toys set NAME` and `lab toys remove NAME` to the `toys` command. */
export function addToyCorrections(toys: Command, { command, send, print }: CommandPorts): void {
  const correct = async (
    action: ToyCorrection['action'],
    typedName: string,
    options: CorrectionOptions,
  ): Promise<void> => {
    const correction = correctionOf(action, typedName, options);
    const sent = send(options, { kind: 'correct-toy', correction });
    const report = (await unlessInterrupted(sent, (why) => unknownOutcome(correction, why))) as ToyCorrectionReport;
    print(options, report, correctionLines);
  };
  command(toys, 'set <name>', 'set the stock of a toy, its price, or both')
    .option('--quantity <n>', 'how many are in stock from now on, 0 to 999,999,999', parseQuantity)
    .option('--add <n>', 'add a delivery to the current stock; a negative number subtracts', parseUnits)
    .option('--price <amount>', 'the unit price, such as 25.99', parsePrice)
    .option('--key <key>', keyHelp, parseKey)
    .action((name: string, options: CorrectionOptions) => correct('set', name, options));
  command(toys, 'remove <name>', 'stop selling a toy; its past orders stay readable')
    .option('--key <key>', keyHelp, parseKey)
    .action((name: string, options: CorrectionOptions) => correct('remove', name, options));
}

function correctionOf(
  action: ToyCorrection['action'],
  typedName: string,
  { quantity, add, price, key = randomUUID() }: CorrectionOptions,
): ToyCorrection {
  const name = parseProductName(typedName);
  if (name === undefined)
    throw new LabError('invalid-command', `The name of a toy must have ${productNameRule}. Nothing was changed.`);
  if (action === 'set' && (quantity ?? add ?? price) === undefined)
    throw new LabError('invalid-command', 'Pass --quantity, --price or both, or --add. Nothing was changed.');
  if (quantity !== undefined && add !== undefined)
    throw new LabError('invalid-command', 'Pass --quantity or --add, not both. Nothing was changed.');
  return {
    key,
    action,
    name,
    ...(quantity !== undefined && { quantity }),
    ...(add !== undefined && { add }),
    ...(price !== undefined && { priceCents: price }),
  };
}

function parseQuantity(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= correctedQuantityMax) return Number(text);
  throw new InvalidArgumentError(`It must be a whole number from 0 to ${correctedQuantityMax}.`);
}

function parseUnits(text: string): number {
  const units = Number(text);
  if (/^[-+]?\d+$/.test(text) && units !== 0 && Math.abs(units) <= correctedQuantityMax) return units;
  throw new InvalidArgumentError(
    `It must be a whole number from -${correctedQuantityMax} to ${correctedQuantityMax}, and not 0.`,
  );
}

function parsePrice(text: string): number {
  const cents = parsePriceCents(text);
  if (cents !== undefined) return cents;
  throw new InvalidArgumentError(
    `It must be an amount from 0 to ${amount(priceCentsMax)} such as 25.99, with a decimal point and no currency symbol.`,
  );
}

function parseKey(text: string): string {
  if (/^[\w.-]{1,64}$/.test(text)) return text;
  throw new InvalidArgumentError('It must have 1 to 64 letters, digits, dots, hyphens or underscores.');
}

function amount(cents: number): string {
  return toDecimal(cents).toFixed(2);
}

function correctionLines({ before, after, replayed }: ToyCorrectionReport): string {
  const change = (from: string | number, to: string | number): string =>
    from === to ? `${to} (unchanged)` : `${from} → ${to}`;
  const lines = [
    after === undefined
      ? `${before.name} was removed, with ${before.quantity} in stock. Its past orders stay readable.`
      : `${before.name}: stock ${change(before.quantity, after.quantity)}, price ${change(amount(before.priceCents), amount(after.priceCents))}.`,
  ];
  if (replayed) lines.push('An earlier attempt made this change. It was not applied again.');
  if (after?.quantity === 0)
    lines.push(
      'Unless the store runs with RESTOCK=off, this toy will be refilled. To stop selling it, use toys remove.',
    );
  return lines.join('\n');
}
