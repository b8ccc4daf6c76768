import { readFileSync } from 'node:fs';
import { sep } from 'node:path';

import type { ConfigOf, ConfigSchema } from '../config/read-config.js';

/** The chapters of `docs/reference/settings.md` that list a process's own settings. */
export type ConfiguredProcess = 'Catalog' | 'Order replica' | 'Frontend';

/** A setting as `docs/reference/settings.md` describes it. */
export interface DocumentedSetting {
  readonly variable: string;
  /** The documented default value, or undefined if the variable has none. */
  readonly default: string | undefined;
  /** How `npm start` treats the variable. */
  readonly withStart: string;
}

const documentation = new URL('../../../../docs/reference/settings.md', import.meta.url);
const code = /^`(.+)`$/;

/** Every setting of a process in the documentation: those that it shares with others, then its own. */
export function documentedSettings(process: ConfiguredProcess): readonly DocumentedSetting[] {
  const chapters = readFileSync(documentation, 'utf8').split(/^## /m);
  const title = new RegExp(`^(?:Every process|.*${process})`, 'i');
  return chapters
    .filter((chapter) => title.test(chapter))
    .flatMap((chapter) => chapter.split('\n'))
    .flatMap((line) => {
      const [, name = '', value = '', withStart = ''] = line.split('|').map((cell) => cell.trim());
      const variable = code.exec(name)?.[1];
      return variable === undefined ? [] : [{ variable, default: code.exec(value)?.[1], withStart }];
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
