import { renameSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { lastSettingsFile } from '@toystore/contracts';
import { currencyField, durationMs, type Environment, flag, integer } from '@toystore/service';
import { type ExportedSettings, validSettings } from './exported-settings.js';

const fields = {
  currency: currencyField(),
  isRestocking: flag('RESTOCK'),
  restockLevel: integer('RESTOCK_LEVEL', { min: 1, max: Number.MAX_SAFE_INTEGER }),
  restockIntervalMs: durationMs('RESTOCK_INTERVAL_MS', { minMs: 1, maxMs: Number.MAX_SAFE_INTEGER }),
};

/** Returns the shop settings to which `env` gives a valid value. */
export function settingsIn(env: Environment): ExportedSettings {
  const entries = Object.entries(fields).flatMap(([name, field]) => {
    const text = env[field.variable];
    const result = text ? field.read(text) : undefined;
    return result?.ok ? [[name, result.value] as const] : [];
  });
  return validSettings(Object.fromEntries(entries));
}

/** Records the shop settings for `export --offline`, which may find no intact catalog, and for a rollback. */
export function recordSettings(dataDir: string, settings: ExportedSettings): void {
  const path = join(dataDir, lastSettingsFile);
  // A crash or a full disk must leave the previous record intact.
  writeFileSync(`${path}.new`, `${JSON.stringify(settings)}\n`, { flush: true });
  renameSync(`${path}.new`, path);
}

export async function recordedSettings(dataDir: string): Promise<ExportedSettings> {
  try {
    return validSettings(JSON.parse(await readFile(join(dataDir, lastSettingsFile), 'utf8')) as object);
  } catch {
    // A missing or damaged record must not prevent a recovery or a start, which report the settings as unknown.
    return {};
  }
}
