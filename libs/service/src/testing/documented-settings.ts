import { readFileSync } from 'node:fs';
import { sep } from 'node:path';

import type { ConfigOf, ConfigSchema } from '../config/read-config.js';

/** The chapters of `docs/configuration.md` that list a process's own settings. */
export type ConfiguredProcess = 'Catalog' | 'Order replica' | 'Frontend';

/** A setting as `docs/configuration.md` describes it. */
export interface DocumentedSetting {
  readonly variable: string;
  /** Undefined where the variable has no default. */
  readonly default: string | undefined;
  /** How `npm start` treats the variable. */
  readonly withStart: string;
}

const documentation = new URL('../../../../docs/configuration.md', import.meta.url);
const sharedChapters: Readonly<Record<ConfiguredProcess, readonly string[]>> = {
  Catalog: ['Catalog and order replica'],
  'Order replica': ['Catalog and order replica', 'Order replica and frontend'],
  Frontend: ['Order replica and frontend'],
};
const code = /^`(.+)`$/;

/** Every setting of a process in the documentation: those that it shares with others, then its own. */
export function documentedSettings(process: ConfiguredProcess): readonly DocumentedSetting[] {
  const chapters = readFileSync(documentation, 'utf8').split(/^## /m);
  return ['Every process', ...sharedChapters[process], process].flatMap((title) => {
    const chapter = chapters.find((text) => text.startsWith(`${title}\n`)) ?? '';
    return chapter.split('\n').flatMap((line) => {
      const [, name = '', value = '', withStart = ''] = line.split('|').map((cell) => cell.trim());
      const variable = code.exec(name)?.[1];
      return variable === undefined ? [] : [{ variable, default: code.exec(value)?.[1], withStart }];
    });
  });
}

/** Returns the documented default of every variable, sorted by name, for comparison with {@link defaultsOf}. */
export function documentedDefaults(process: ConfiguredProcess): Readonly<Record<string, string | undefined>> {
  return sorted(documentedSettings(process).map((setting) => [setting.variable, setting.default]));
}

/**
 * Returns the value of every variable of the schema, formatted as in the documentation. Pass a `config` that was read
 * with no variable set.
 */
export function defaultsOf<S extends ConfigSchema>(
  schema: S,
  config: ConfigOf<S>,
): Readonly<Record<string, string | undefined>> {
  return sorted(Object.entries(schema).map(([name, { variable }]) => [variable, formatValue(config[name])]));
}

function sorted(entries: readonly [string, string | undefined][]): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries([...entries].sort(([left], [right]) => (left < right ? -1 : 1)));
}

function formatValue(value: unknown): string | undefined {
  if (value === undefined) return undefined;
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  // The documentation writes paths with forward slashes.
  if (!Array.isArray(value)) return String(value).replaceAll(sep, '/');
  const [{ id, url, priority }] = value as [{ id: string; url: string; priority: number }];
  return `${id}=${url};${priority},…`;
}
