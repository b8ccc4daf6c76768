import ts from 'typescript';
import { membersOf, overloadsOf, typesMentionedIn } from './declarations.js';
import { type Entry, hasOptionsName, isType } from './package-entries.js';
import { declarationsOf, type Sources } from './sources.js';

/** The types that a package's supported exports mention, but that users cannot import. */
export class UnexportedTypes {
  /** The entry that describes each of these types, because they have no headings of their own. */
  readonly owners = new Map<ts.Symbol, Entry>();

  constructor(
    private readonly folder: string,
    private readonly entries: readonly Entry[],
    private readonly sources: Sources,
  ) {
    // An export that is only an alias describes its target. Any other type belongs to the first of the entries
    // that mention it most directly. The loop also visits the items that it appends.
    const aliases = entries.filter(({ symbol }) =>
      declarationsOf(symbol).some((node) => ts.isTypeAliasDeclaration(node) && ts.isTypeReferenceNode(node.type)),
    );
    const queue = [...aliases, ...entries].map((owner) => ({ symbol: owner.symbol, owner }));
    for (const { symbol, owner } of queue)
      for (const type of this.declarationsIn(symbol).flatMap((node) => typesMentionedIn(node, sources))) {
        if (this.owners.has(type) || !this.isUnexported(type)) continue;
        this.owners.set(type, owner);
        queue.push({ symbol: type, owner });
      }
  }

  /**
   * The names of the types that users write and must therefore be able to import: those that are named like options,
   * and objects with properties that a supported function, method or constructor takes.
   */
  missingExports(): readonly string[] {
    const taken = this.entries
      .flatMap(({ symbol }) => this.declarationsIn(symbol))
      .flatMap((node) => (ts.isFunctionLike(node) ? [...node.parameters] : []))
      .flatMap(({ type }) => (type === undefined ? [] : typesMentionedIn(type, this.sources)));
    const hasProperties = (type: ts.Symbol): boolean => membersOf(type, this.sources).some(ts.isPropertySignature);
    const isWritten = (type: ts.Symbol): boolean =>
      hasProperties(type) && (taken.includes(type) || hasOptionsName(type.name));
    // An owner with the same name is an exported alias of the type.
    return [...this.owners].flatMap(([type, owner]) =>
      isWritten(type) && owner.name !== type.name ? [type.name] : [],
    );
  }

  private declarationsIn(symbol: ts.Symbol): readonly ts.Declaration[] {
    return [...overloadsOf(symbol), ...membersOf(symbol, this.sources)];
  }

  /** A class that is not exported is an implementation detail, even if a signature mentions it. */
  private isUnexported(type: ts.Symbol): boolean {
    const isInPackage = (node: ts.Node): boolean => node.getSourceFile().fileName.includes(`/libs/${this.folder}/src/`);
    return (
      isType(type) && declarationsOf(type).some(isInPackage) && !this.entries.some(({ symbol }) => symbol === type)
    );
  }
}
