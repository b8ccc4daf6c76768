import type { Environment } from '@toystore/service';
import type { ExportedSettings } from '../moving/exported-settings.js';
import { recordedSettings, recordSettings, settingsIn } from '../moving/recorded-settings.js';
import { Housekeeping } from '../supervision/housekeeping.js';
import { catalogsIn } from './catalog-count.js';

/** How long the owner has to cancel a start that may refill toys. */
const cancelWindowMs = 10_000;

interface Start {
  readonly dataDir: string;
  /** The settings of the processes, including {@link recordedCurrency}. */
  readonly env: Environment;
  readonly log: (text: string) => void;
}

/** Returns the variable that keeps the folder's currency, unless `env` sets one. */
export async function recordedCurrency(dataDir: string, env: Environment): Promise<Record<string, string>> {
  const { currency } = await recordedSettings(dataDir);
  return env['CURRENCY'] || currency === undefined ? {} : { CURRENCY: currency };
}

/**
 * Logs how a start differs from what its folder has recorded. Call it before any process is spawned.
 *
 * @returns How long to wait before spawning, in ms. It is 0 unless the start may do something irreversible.
 */
export async function announceStart(start: Start, howToCancel: string): Promise<number> {
  const { dataDir, env, log } = start;
  const recorded = await recordedSettings(dataDir);
  if (Object.keys(recorded).length === 0 && catalogsIn(dataDir) === undefined) {
    // A new store has no record to lose, and an interrupted first start can already have created its data.
    recordStart(start);
    return 0;
  }
  const current = settingsIn(env);
  const warnings = restockWarnings(recorded, current);
  for (const line of [...currencyNotices(recorded, current), ...warnings]) log(line);
  if (warnings.length === 0) return 0;
  log(`The store starts in ${cancelWindowMs / 1000} s, and nothing changes until then. To cancel, ${howToCancel}`);
  return cancelWindowMs;
}

/** Call this when the store is open, so that a failed or cancelled start is announced again. Never throws. */
export function recordStart({ dataDir, env, log }: Start): void {
  new Housekeeping(log).run(`The settings cannot be recorded in ${dataDir} for the next start`, () => {
    recordSettings(dataDir, { isRestocking: true, ...settingsIn(env) });
  });
}

function restockWarnings(recorded: ExportedSettings, current: ExportedSettings): readonly string[] {
  if (recorded.isRestocking === true || current.isRestocking === false) return [];
  const finding =
    recorded.isRestocking === false
      ? 'RESTOCKING WAS OFF, and this start turns it on'
      : 'This folder does not record whether restocking was off, and this start has it on';
  return [
    `${finding}: sold-out toys will be refilled. To keep it off, cancel this start, and add --no-restock or set RESTOCK=off.`,
  ];
}

function currencyNotices(recorded: ExportedSettings, { currency }: ExportedSettings): readonly string[] {
  // A start always records `isRestocking`, and omits the default currency.
  const previous = recorded.currency ?? (recorded.isRestocking === undefined ? undefined : 'USD');
  if (previous === undefined)
    return currency ? [] : ['This folder records no currency, so prices are in USD. To change that, set CURRENCY.'];
  if (currency === undefined || currency === previous) return [];
  return [`The currency changes from ${previous} to ${currency}. Prices are not converted.`];
}
