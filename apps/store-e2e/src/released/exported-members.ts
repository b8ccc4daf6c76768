import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import ts from 'typescript';

/**
 * Member names, separated by spaces, for each entry point and path. A path starts with an export. It continues with
 * `.name` for a member, `(0)` for the first parameter, and `()` for the result. Unions and containers such as arrays
 * and promises add no step. Paths contain no other type names, so a type that is not exported can be renamed.
 */
export type Members = Record<string, Record<string, string>>;

/**
 * Types of the packages' own wiring and state, which the earlier releases did not hide behind `@internal`. The types
 * of their members are not listed, and their members are listed only if the type itself is exported.
 */
const wiring = new Set([
  'CacheRuntime',
  'CoherentCacheState',
  'Miss',
  'PublisherParts',
  'ReplicaUser',
  'RouteOptions',
  'SubscriberLedger',
]);

/** The members of the types that the `@quorumkit` packages of a checkout export. */
export class ExportedMembers {
  private readonly checker: ts.TypeChecker;
  private readonly exports = new Map<string, ReadonlyMap<string, ts.Symbol>>();
  private readonly exported: ReadonlySet<ts.Symbol | undefined>;

  constructor(checkout: string) {
    const files = entryFilesOf(checkout);
    const program = programOf(files);
    this.checker = program.getTypeChecker();
    for (const [entry, file] of files) {
      if (entry.includes('/internal')) continue;
      const symbols = this.checker.getExportsOfModule(this.checker.getSymbolAtLocation(program.getSourceFile(file)!)!);
      this.exports.set(entry, new Map(symbols.map((it) => [it.name, this.checker.getAliasedSymbol(it)])));
    }
    this.exported = new Set([...this.exports.values()].flatMap((symbols) => [...symbols.values()]));
  }

  /**
   * Lists the members of every export, and of the types that a program passes to it or receives from it. An `@internal`
   * member is listed, but the types behind it are not.
   */
  list(): Members {
    const members: Members = {};
    // A type is listed only under the shortest path that leads to it, which also ends the recursion.
    const listed = new Set<ts.Type>();
    const queue = [...this.exports].flatMap(([entry, symbols]) =>
      [...symbols].map(([path, symbol]) => ({ entry, path, types: this.typesOfExport(symbol) })),
    );
    for (const { entry, path, types } of queue) {
      const names = [...new Set(types.flatMap((type) => this.membersOf(type)).map(({ name }) => name))];
      if (names.length > 0) (members[entry] ??= {})[path] = names.join(' ');
      if (wiring.has(path)) continue;
      for (const [step, reached] of this.stepsFrom(types, isInternal)) {
        const nested = reached.filter((type) => !listed.has(type) && this.isListedWhereUsed(type));
        for (const type of nested) listed.add(type);
        if (nested.length > 0) queue.push({ entry, path: path + step, types: nested });
      }
    }
    return members;
  }

  /** Returns the paths of those `expected` members that the entry point lacks. */
  missing(entry: string, expected: Members[string]): readonly string[] {
    return Object.entries(expected).flatMap(([path, names]) => {
      const [name = '', ...steps] = path.split(/(?=[.(])/);
      const symbol = this.exports.get(entry)?.get(name);
      let types = symbol === undefined ? [] : this.typesOfExport(symbol);
      for (const step of steps) types = this.stepsFrom(types).get(step) ?? [];
      const found = new Set(types.flatMap((type) => this.membersOf(type)).map((member) => member.name));
      return names.split(' ').flatMap((member) => (found.has(member) ? [] : [`${path}.${member}`]));
    });
  }

  /** An exported type has a path of its own, and a class that is not exported is an implementation detail. */
  private isListedWhereUsed(type: ts.Type): boolean {
    const symbol = type.getSymbol();
    const isClass = symbol !== undefined && (symbol.flags & ts.SymbolFlags.Class) !== 0;
    return (
      !isClass && !wiring.has(symbol?.name ?? '') && !this.exported.has(symbol) && !this.exported.has(type.aliasSymbol)
    );
  }

  private typesOfExport(symbol: ts.Symbol): readonly ts.Type[] {
    return [
      ...(symbol.flags & ts.SymbolFlags.Type ? this.partsOf(this.checker.getDeclaredTypeOfSymbol(symbol)) : []),
      ...(symbol.flags & ts.SymbolFlags.Value ? this.partsOf(this.checker.getTypeOfSymbol(symbol)) : []),
    ];
  }

  private membersOf(type: ts.Type): readonly ts.Symbol[] {
    return type.getProperties().filter(({ name, declarations = [] }) => {
      return /^(?!prototype$|__@)[\w$]+$/.test(name) && !declarations.some((it) => isPrivate(it) || isBuiltIn(it));
    });
  }

  /** The types that each step from `types` leads to. */
  private stepsFrom(
    types: readonly ts.Type[],
    skips: (node: ts.Node) => boolean = () => false,
  ): Map<string, ts.Type[]> {
    const steps = new Map<string, ts.Type[]>();
    const add = (step: string, type: ts.Type): void =>
      void steps.set(step, [...(steps.get(step) ?? []), ...this.partsOf(type)]);
    for (const type of types) {
      for (const member of this.membersOf(type))
        if (!member.declarations?.some(skips)) add(`.${member.name}`, this.checker.getTypeOfSymbol(member));
      for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
        if (signature.declaration !== undefined && skips(signature.declaration)) continue;
        signature.parameters.forEach((parameter, at) => add(`(${at})`, this.checker.getTypeOfSymbol(parameter)));
        add('()', signature.getReturnType());
      }
    }
    return steps;
  }

  /** The object types in a union or in a container that the packages do not declare, such as an array. */
  private partsOf(type: ts.Type, seen = new Set<ts.Type>()): readonly ts.Type[] {
    if (seen.has(type)) return [];
    seen.add(type);
    const partsOfAll = (types: readonly (ts.Type | undefined)[]): readonly ts.Type[] =>
      types.flatMap((part) => (part === undefined ? [] : this.partsOf(part, seen)));
    if (type.isUnionOrIntersection()) return partsOfAll(type.types);
    if (type.flags & ts.TypeFlags.TypeParameter) return partsOfAll([type.getConstraint(), type.getDefault()]);
    // A type from a dependency, such as `Observable<T>`, is not resolved but retains its arguments.
    if (type.flags & ts.TypeFlags.Any) return partsOfAll(type.aliasTypeArguments ?? []);
    if (!(type.flags & ts.TypeFlags.Object)) return [];
    const isReference = ((type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference) !== 0;
    if (isReference && (type.getSymbol()?.declarations ?? []).every(isBuiltIn))
      return partsOfAll(this.checker.getTypeArguments(type as ts.TypeReference));
    return [type, ...partsOfAll([type.getStringIndexType()])];
  }
}

function isInternal(node: ts.Node): boolean {
  return ts.getJSDocTags(node).some(({ tagName }) => tagName.text === 'internal');
}

function isPrivate(node: ts.Declaration): boolean {
  return (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private) !== 0;
}

function isBuiltIn(node: ts.Node): boolean {
  return node.getSourceFile().fileName.includes('/typescript/lib/');
}

function entryFilesOf(checkout: string): ReadonlyMap<string, string> {
  return new Map(
    ['leader', 'cache', 'raft'].flatMap((library) => {
      const folder = join(checkout, 'libs', library);
      const { name, exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
        name: string;
        exports: Record<string, { '@quorumkit/source'?: string }>;
      };
      return Object.entries(exports).flatMap(([path, { '@quorumkit/source': source }]): [string, string][] =>
        source === undefined ? [] : [[posix.join(name, path), join(folder, source)]],
      );
    }),
  );
}

/** Parses the packages without their dependencies, so a checkout needs neither an installation nor a build. */
function programOf(files: ReadonlyMap<string, string>): ts.Program {
  const options: ts.CompilerOptions = {
    lib: ['lib.es2023.d.ts'],
    types: [],
    strict: true,
    module: ts.ModuleKind.NodeNext,
    paths: Object.fromEntries([...files].map(([entry, file]) => [entry, [file]])),
  };
  const host = ts.createCompilerHost(options, true);
  const directoryExists = (path: string): boolean => !path.includes('/node_modules') && ts.sys.directoryExists(path);
  return ts.createProgram([...files.values()], options, { ...host, directoryExists });
}
