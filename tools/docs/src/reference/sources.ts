import { join } from 'node:path';
import ts from 'typescript';
import { workspace } from './workspace.js';

export interface Sources {
  readonly checker: ts.TypeChecker;
  /** The export with this name of the file at `path`, which must be one of the parsed files. */
  exported(path: string, name: string): ts.Symbol;
  /** The symbol that an identifier refers to, if the workspace declares it. */
  symbolAt(node: ts.Node): ts.Symbol | undefined;
}

/** Parses the files and what they import from the workspace. Dependencies are left out to save time. */
export function parseSources(paths: readonly string[]): Sources {
  const options: ts.CompilerOptions = {
    lib: ['lib.es5.d.ts'],
    types: [],
    strict: true,
    module: ts.ModuleKind.NodeNext,
    customConditions: ['@quorumkit/source'],
  };
  const host = { ...ts.createCompilerHost(options), jsDocParsingMode: ts.JSDocParsingMode.ParseNone };
  const getSourceFile: typeof host.getSourceFile = (file, version) => {
    const text = isDependency(file) && !file.includes('/typescript/lib/') ? undefined : host.readFile(file);
    return text === undefined ? undefined : ts.createSourceFile(file, text.replaceAll('\r\n', '\n'), version);
  };
  const files = paths.map((path) => join(workspace, path));
  const program = ts.createProgram(files, options, { ...host, getSourceFile });
  const checker = program.getTypeChecker();
  const original = (symbol: ts.Symbol): ts.Symbol =>
    symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
  return {
    checker,
    exported: (path, name) => {
      const file = program.getSourceFile(join(workspace, path));
      const module = file && checker.getSymbolAtLocation(file);
      const symbol = module && checker.tryGetMemberInModuleExports(name, module);
      if (symbol === undefined) throw new Error(`${path} does not export ${name}.`);
      return original(symbol);
    },
    symbolAt: (node) => {
      const found = checker.getSymbolAtLocation(node);
      const symbol = found && original(found);
      return symbol && declarationsOf(symbol).length > 0 ? symbol : undefined;
    },
  };
}

/** The declarations of a symbol in the workspace's own files. */
export function declarationsOf(symbol: ts.Symbol): readonly ts.Declaration[] {
  return (symbol.declarations ?? []).filter((node) => !isDependency(node.getSourceFile().fileName));
}

function isDependency(file: string): boolean {
  return file.includes('/node_modules/');
}
