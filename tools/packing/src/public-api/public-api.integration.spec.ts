import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import ts from 'typescript';
import { fileFor } from '../one-package/relative-imports.js';
import { isQuorumkit, workspacePackages } from '../workspace-package.js';

const root = join(import.meta.dirname, '../../../..');
const supported: unknown = JSON.parse(readFileSync(join(import.meta.dirname, 'supported.json'), 'utf8'));

interface Export {
  readonly name: string;
  readonly file: string;
  /** The text of the `@deprecated` tag on the export specifier. */
  readonly deprecation: string | undefined;
}

function exportsOf(file: string): readonly Export[] {
  const { statements } = ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest, true);
  return statements.flatMap((statement) => {
    if (!ts.isExportDeclaration(statement)) throw new Error(`${file} must contain only re-exports.`);
    const { exportClause, moduleSpecifier } = statement;
    if (exportClause === undefined)
      return exportsOf(join(dirname(file), (moduleSpecifier as ts.StringLiteral).text.replace(/\.js$/, '.ts')));
    return (ts.isNamedExports(exportClause) ? exportClause.elements : [exportClause]).map((specifier) => {
      const tag = ts.getJSDocDeprecatedTag(specifier);
      return { name: specifier.name.text, file, deprecation: tag && (ts.getTextOfJSDocComment(tag.comment) ?? '') };
    });
  });
}

const entries = [...workspacePackages(root).values()]
  .filter(({ manifest }) => isQuorumkit(manifest))
  .flatMap(({ folder, manifest }) =>
    Object.entries(manifest.exports ?? {})
      .filter(([path]) => path !== './package.json' && !path.startsWith('./internal'))
      .map(([path, target]) => {
        const file = join(root, folder, fileFor(target, ['@quorumkit/source']) ?? '');
        return { entry: manifest.name + path.slice(1), file, exported: exportsOf(file) };
      }),
  );

/** Creates a TypeScript program of the packages' sources. Dependencies are left out: they cannot use these types. */
function programOfEntries(): ts.Program {
  const options = { noLib: true, types: [], module: ts.ModuleKind.NodeNext, customConditions: ['@quorumkit/source'] };
  const host = ts.createCompilerHost(options, true);
  const getSourceFile: typeof host.getSourceFile = (file, ...rest) =>
    file.includes('/node_modules/') ? undefined : host.getSourceFile(file, ...rest);
  const files = entries.map(({ file }) => file);
  return ts.createProgram(files, options, { ...host, getSourceFile });
}

/** The type names in a declaration, except in function bodies and in private, `@internal` or `@deprecated` members. */
function namesInSignature(node: ts.Node): readonly ts.Node[] {
  if (ts.isBlock(node)) return [];
  if (ts.isClassElement(node) || ts.isTypeElement(node)) {
    const isTagged = ts.getJSDocTags(node).some(({ tagName }) => ['internal', 'deprecated'].includes(tagName.text));
    if (isTagged || ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private) return [];
  }
  const names: ts.Node[] = [];
  if (ts.isTypeReferenceNode(node)) names.push(node.typeName);
  if (ts.isTypeQueryNode(node)) names.push(node.exprName);
  if (ts.isExpressionWithTypeArguments(node)) names.push(node.expression);
  ts.forEachChild(node, (child) => void names.push(...namesInSignature(child)));
  return names;
}

/** Follows the signatures of all supported exports, and returns the path to each deprecated type that they reach. */
function deprecatedTypesInSignatures(): readonly string[] {
  const program = programOfEntries();
  const checker = program.getTypeChecker();
  const resolve = (symbol: ts.Symbol): ts.Symbol =>
    symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
  const paths = new Map<ts.Symbol, string>();
  const deprecated = new Set<ts.Symbol>();
  for (const { file, exported } of entries) {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)!;
    for (const { name, deprecation } of exported) {
      const symbol = resolve(checker.tryGetMemberInModuleExports(name, module)!);
      if (deprecation === undefined) paths.set(symbol, name);
      else deprecated.add(symbol);
    }
  }
  // A deprecated alias of a supported name does not make the type deprecated.
  for (const symbol of paths.keys()) deprecated.delete(symbol);
  // The loop also visits the entries that are added to `paths` while it runs.
  for (const [symbol, path] of paths)
    for (const name of symbol.declarations?.flatMap(namesInSignature) ?? []) {
      const found = checker.getSymbolAtLocation(name);
      const type = found && resolve(found);
      if (type !== undefined && !paths.has(type)) paths.set(type, `${path} > ${type.name}`);
    }
  return [...deprecated].flatMap((symbol) => paths.get(symbol) ?? []);
}

describe('the public entry points', () => {
  it('export the names in supported.json, and deprecate all others', () => {
    const found = entries.map(({ entry, exported }) => [
      entry,
      exported.flatMap(({ name, deprecation }) => (deprecation === undefined ? [name] : [])).sort(),
    ]);

    expect(Object.fromEntries(found)).toEqual(supported);
  });

  it('export each deprecated name from deprecated.ts, with an explanation', () => {
    const misplaced = entries
      .flatMap(({ exported }) => exported)
      .filter(({ file, deprecation }) => (file.endsWith('deprecated.ts') ? !deprecation : deprecation !== undefined));

    expect(misplaced).toEqual([]);
  });

  it('use no deprecated type in the signature of an export that is not deprecated itself', () => {
    expect(deprecatedTypesInSignatures()).toEqual([]);
  });
});
