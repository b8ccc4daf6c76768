import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Logger } from '@nestjs/common';
import { chosenSettingsIn, lastSettingsFile, type ShopSettings } from '@toystore/contracts';
import type { GivenSettings } from '@toystore/domain/catalog';
import type { CatalogConfig } from '../config/catalog.config.js';

export async function givenSettings({ currency, isRestocking, dataDir }: CatalogConfig): Promise<GivenSettings> {
  return {
    set: { ...(currency !== undefined && { currency }), ...(isRestocking !== undefined && { isRestocking }) },
    recorded: await recordedSettings(join(dataDir, '..', lastSettingsFile)),
  };
}

/** A data folder of 0.10.0 or earlier has its settings only in the lab's record, which most deployments lack. */
async function recordedSettings(path: string): Promise<ShopSettings> {
  try {
    return chosenSettingsIn(JSON.parse(await readFile(path, 'utf8')) as object);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT')
      new Logger('Settings').warn(`${path} cannot be read, and is ignored: ${String(error)}`);
    return {};
  }
}
