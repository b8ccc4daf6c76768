import { posix } from 'node:path';
import ts from 'typescript';
import { isErrorClass } from './declarations.js';
import { anchorOf } from './markdown.js';
import { declarationsOf, type Sources } from './sources.js';
import { readText } from './workspace.js';

export const sections = [
  'Modules',
  'Decorators',
  'Classes',
  'Functions and constants',
  'Options',
  'Errors',
  'Types',
  'Testing',
];

/** The export with which each package's page starts. */
const startingPoints = ['LeaderModule', 'CoherentCacheModule', 'createRaft'];

/** A supported export, which has its own heading in the API reference. */
export interface Entry {
  readonly name: string;
  readonly heading: string;
  readonly section: string;
  readonly symbol: ts.Symbol;
  /** The package entry points that export this item. */
  readonly specifiers: readonly string[];
}

interface EntryPoint {
  readonly specifier: string;
  readonly path: string;
  readonly names: readonly string[];
}

/** The entry points of the package in `libs/<folder>`, with their supported names. */
export function entryPointsOf(folder: string): readonly EntryPoint[] {
  const supported = JSON.parse(readText('tools/packing/src/public-api/supported.json')) as Record<string, string[]>;
  const { name, exports } = JSON.parse(readText(`libs/${folder}/package.json`)) as {
    name: string;
    exports: Record<string, Record<string, string>>;
  };
  return Object.entries(exports).flatMap(([subpath, files]) => {
    const specifier = posix.join(name, subpath);
    const names = supported[specifier];
    return names ? [{ specifier, names, path: posix.join('libs', folder, files['@quorumkit/source'] ?? '') }] : [];
  });
}

/** The items of a package's API reference in the order of the page, each with a heading whose anchor is unique. */
export function entriesOf(folder: string, sources: Sources): readonly Entry[] {
  const found = new Map<ts.Symbol, { name: string; specifiers: string[] }>();
  for (const { specifier, path, names } of entryPointsOf(folder))
    for (const name of names) {
      const symbol = sources.exported(path, name);
      found.set(symbol, { name, specifiers: [...(found.get(symbol)?.specifiers ?? []), specifier] });
    }

  const anchors = new Set(sections.map(anchorOf));
  // If two names differ only in case, a value gets the plain anchor before a type.
  const rank = (symbol: ts.Symbol): number => (symbol.flags & ts.SymbolFlags.Type ? 1 : 0);
  const sortKey = ({ section, name, heading }: Entry): string =>
    `${sections.indexOf(section)} ${startingPoints.includes(name) ? '' : anchorOf(heading)}`;
  return [...found]
    .sort(([left], [right]) => rank(left) - rank(right))
    .map(([symbol, { name, specifiers }]): Entry => {
      let heading = name;
      for (let n = 1; anchors.has(anchorOf(heading)); n++) heading = `${name} (type${n > 1 ? ` ${n}` : ''})`;
      anchors.add(anchorOf(heading));
      const isForTests = specifiers.every((specifier) => specifier.endsWith('/testing'));
      return { name, heading, symbol, specifiers, section: isForTests ? 'Testing' : sectionOf(name, symbol) };
    })
    .sort((left, right) => (sortKey(left) < sortKey(right) ? -1 : 1));
}

export function isType(symbol: ts.Symbol): boolean {
  return !(symbol.flags & ts.SymbolFlags.Value);
}

export function hasOptionsName(name: string): boolean {
  return /(Options|OptionsInput|Settings|Limits|Tuning)$/.test(name);
}

function sectionOf(name: string, symbol: ts.Symbol): string {
  if (isType(symbol)) return hasOptionsName(name) ? 'Options' : 'Types';
  if (declarationsOf(symbol).some(isErrorClass)) return 'Errors';
  if (symbol.flags & ts.SymbolFlags.Class) return name.endsWith('Module') ? 'Modules' : 'Classes';
  return /^[A-Z]/.test(name) ? 'Decorators' : 'Functions and constants';
}
