import { posix } from 'node:path';
import ts from 'typescript';
import { isErrorClass, membersOf, overloadsOf, typesMentionedIn } from './declarations.js';
import { anchorOf } from './markdown.js';
import { declarationsOf, type Sources } from './sources.js';
import { readText } from './workspace.js';

export const sections = ['Options', 'Decorators', 'Classes', 'Functions and constants', 'Errors', 'Types', 'Testing'];

/** An item with its own heading in the API reference: a supported export, or a type that such an export mentions. */
export interface Entry {
  readonly name: string;
  readonly heading: string;
  readonly section: string;
  readonly symbol: ts.Symbol;
  /** The package entry points that export this item. Empty for a type that only appears in a signature. */
  readonly specifiers: readonly string[];
}

interface EntryPoint {
  readonly specifier: string;
  readonly path: string;
  readonly names: readonly string[];
}

/** The entry points of the package in `libs/<folder>`, with the names that are not deprecated. */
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

/** The items of a package's API reference in alphabetical order, each with a heading whose anchor is unique. */
export function entriesOf(folder: string, sources: Sources): readonly Entry[] {
  const found = new Map<ts.Symbol, { name: string; specifiers: string[]; isForTests: boolean }>();
  const points = entryPointsOf(folder);
  for (const isForTests of [false, true]) {
    for (const { specifier, path, names } of points.filter((it) => it.specifier.endsWith('/testing') === isForTests))
      for (const name of names) {
        const symbol = sources.exported(path, name);
        const known = found.get(symbol);
        if (known?.specifiers.length) known.specifiers.push(specifier);
        else found.set(symbol, { name, specifiers: [specifier], isForTests });
      }
    // Map iteration includes keys that are added meanwhile, so this loop finds the mentioned types transitively.
    for (const symbol of found.keys())
      for (const node of [...overloadsOf(symbol), ...membersOf(symbol, sources)])
        for (const type of typesMentionedIn(node, sources))
          if (!found.has(type) && isTypeOf(folder, type))
            found.set(type, { name: type.name, specifiers: [], isForTests });
  }

  const anchors = new Set(sections.map(anchorOf));
  // If two names differ only in case, an exported name gets the plain anchor before an unexported one, and a value
  // before a type.
  const rank = (symbol: ts.Symbol): number =>
    (found.get(symbol)?.specifiers.length ? 0 : 2) + (symbol.flags & ts.SymbolFlags.Type ? 1 : 0);
  return [...found]
    .sort(([left], [right]) => rank(left) - rank(right))
    .map(([symbol, { name, specifiers, isForTests }]) => {
      let heading = name;
      for (let n = 1; anchors.has(anchorOf(heading)); n++) heading = `${name} (type${n > 1 ? ` ${n}` : ''})`;
      anchors.add(anchorOf(heading));
      return { name, heading, symbol, specifiers, section: isForTests ? 'Testing' : sectionOf(name, symbol) };
    })
    .sort((left, right) => (anchorOf(left.heading) < anchorOf(right.heading) ? -1 : 1));
}

function isType(symbol: ts.Symbol): boolean {
  return !(symbol.flags & ts.SymbolFlags.Value);
}

/** A class that is not exported is an implementation detail, even if a signature mentions it. */
function isTypeOf(folder: string, symbol: ts.Symbol): boolean {
  const isInPackage = (node: ts.Node): boolean => node.getSourceFile().fileName.includes(`/libs/${folder}/src/`);
  return isType(symbol) && declarationsOf(symbol).some(isInPackage);
}

function sectionOf(name: string, symbol: ts.Symbol): string {
  if (isType(symbol)) return /(Options|OptionsInput|Settings|Limits|Tuning)$/.test(name) ? 'Options' : 'Types';
  if (symbol.flags & ts.SymbolFlags.Class) return declarationsOf(symbol).some(isErrorClass) ? 'Errors' : 'Classes';
  return /^[A-Z]/.test(name) ? 'Decorators' : 'Functions and constants';
}
