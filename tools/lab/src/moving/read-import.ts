import { chosenSettingsIn, type ShopSettings } from '@toystore/contracts';
import type { Environment } from '@toystore/service';
import { LabError } from '../lab-error.js';
import { settingsIn } from './recorded-settings.js';
import { type ImportedFile, readStoreFile } from './store-file.js';

/**
 * Reads an export for a new store that runs with `env`. The catalog's state in the result has the export's currency and
 * restocking, also if only the header had them. It does not depend on `env`, so all machines import the same state.
 *
 * @throws LabError if the file is not a valid export, or if `env` contradicts it
 */
export async function readImport(
  file: string,
  env: Environment,
): Promise<ImportedFile & { readonly products: number }> {
  const exported = await readStoreFile(file);
  // Imported lazily, because the business rules take half a second to load.
  const { StoreState } = await import('./store-state.js');
  const state = StoreState.verified(file, exported);
  const settings = { ...exported.settings, ...state.settings };
  requireConsistent(file, settings, settingsIn(env));
  const catalog = state.catalogWith(chosenSettingsIn(settings)) ?? exported.states.catalog;
  return { ...exported, states: { ...exported.states, catalog }, settings, products: state.figures.products };
}

function requireConsistent(file: string, exported: ShopSettings, { currency, isRestocking }: ShopSettings): void {
  const reject = (finding: string, variable: string): never => {
    throw new LabError(
      'invalid-command',
      `${finding} Nothing was changed. Remove ${variable} from the new store's settings, and import again. The store then keeps the exported value.`,
    );
  };
  if (currency !== undefined && currency !== (exported.currency ?? currency))
    reject(
      `The prices in ${file} are in ${exported.currency}, but CURRENCY=${currency} would relabel them.`,
      'CURRENCY',
    );
  if (isRestocking === true && exported.isRestocking === false)
    reject(`The store in ${file} had restocking off, but RESTOCK=on would refill its sold-out toys.`, 'RESTOCK');
}
