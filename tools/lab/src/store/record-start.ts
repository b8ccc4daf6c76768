import { chosenSettingsIn, defaultShopSettings } from '@toystore/contracts';
import type { Environment } from '@toystore/service';
import { recordedSettings, recordSettings, settingsIn } from '../moving/recorded-settings.js';
import { Housekeeping } from '../supervision/housekeeping.js';

interface Start {
  readonly dataDir: string;
  /** The settings of the processes. */
  readonly env: Environment;
  readonly log: (text: string) => void;
}

/** Updates the folder's record of its settings as the catalog has updated its own. Call it when the store is open. */
export async function recordStart({ dataDir, env, log }: Start): Promise<void> {
  const recorded = await recordedSettings(dataDir);
  const settings = { isRestocking: true, ...chosenSettingsIn(recorded), ...settingsIn(env) };
  const [before, now] = [recorded, settings].map(({ currency = defaultShopSettings.currency }) => currency);
  if (Object.keys(recorded).length > 0 && before !== now)
    log(`The currency has changed from ${before} to ${now}. Prices were not converted.`);
  new Housekeeping(log).run(`The settings cannot be recorded in ${dataDir}`, () => recordSettings(dataDir, settings));
}
