/** The settings that the catalog stores with its data. One that was never set is absent, and has its default. */
export interface ShopSettings {
  /** `CURRENCY` */
  readonly currency?: string;
  /** `RESTOCK` */
  readonly isRestocking?: boolean;
}

export const defaultShopSettings: Required<ShopSettings> = { currency: 'USD', isRestocking: true };

/** The file in a store's data folder in which the lab records the settings of its last start. */
export const lastSettingsFile = 'last-settings.json';

/**
 * Returns the settings that an owner has chosen, from `lastSettingsFile` or the header of an export. Both also list
 * defaults, which must not be stored.
 */
export function chosenSettingsIn({ currency, isRestocking }: { [Name in keyof ShopSettings]?: unknown }): ShopSettings {
  const isChosen =
    typeof currency === 'string' && /^[A-Z]{3}$/.test(currency) && currency !== defaultShopSettings.currency;
  return { ...(isChosen && { currency }), ...(isRestocking === false && { isRestocking }) };
}
