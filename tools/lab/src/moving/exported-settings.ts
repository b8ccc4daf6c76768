import type { ShopSettings } from '@toystore/contracts';

/** The shop settings that an export records. A setting is absent if it was unknown, or the file predates it. */
export interface ExportedSettings extends ShopSettings {
  /** `RESTOCK_LEVEL` */
  readonly restockLevel?: number;
  /** `RESTOCK_INTERVAL_MS` */
  readonly restockIntervalMs?: number;
}

/** Returns only the valid settings among `fields`, because they become part of a suggested shell command. */
export function validSettings(fields: { readonly [Name in keyof ExportedSettings]?: unknown }): ExportedSettings {
  const { currency, isRestocking, restockLevel, restockIntervalMs } = fields;
  return {
    ...(typeof currency === 'string' && /^[A-Z]{3}$/.test(currency) && { currency }),
    ...(typeof isRestocking === 'boolean' && { isRestocking }),
    ...(typeof restockLevel === 'number' && { restockLevel }),
    ...(typeof restockIntervalMs === 'number' && { restockIntervalMs }),
  };
}
