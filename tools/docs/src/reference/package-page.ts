import ts from 'typescript';
import {
  isErrorClass,
  membersOf,
  nameOf,
  nestedMembersOf,
  overloadsOf,
  signatureOf,
  typeOf,
  typesMentionedIn,
} from './declarations.js';
import { commentBefore, formatComment, parseComment } from './doc-comment.js';
import { anchorOf, blocks, code, fenced, item, table } from './markdown.js';
import { entriesOf, type Entry, sections } from './package-entries.js';
import { declarationsOf, type Sources } from './sources.js';

/** Matches a phrase that states a default value, such as "Default: 5", up to the end of its clause. */
const statedDefault =
  /\b(?:Default:|Defaults to|[Tt]he default is) (?:`[^`]*`|[^`\n])+?(?=[.;](?:\s|$))|\b[Bb]y default\b/g;

/** Renders the API reference page of the package in `libs/<folder>`. */
export class PackagePage {
  private readonly entries: readonly Entry[];

  constructor(
    private readonly folder: string,
    private readonly sources: Sources,
  ) {
    this.entries = entriesOf(folder, sources);
  }

  /** @throws Error if a supported export has no doc comment */
  render(): string {
    const undocumented = this.entries.filter(
      ({ symbol, specifiers }) => specifiers.length > 0 && !declarationsOf(symbol).some(commentBefore),
    );
    if (undocumented.length > 0)
      throw new Error(`Add a doc comment to these exports: ${undocumented.map(({ name }) => name).join(', ')}.`);

    const groups = sections
      .map((title) => ({ title, entries: this.entries.filter(({ section }) => section === title) }))
      .filter(({ entries }) => entries.length > 0);
    const contents = groups.map(({ title, entries }) => {
      const listed = title === 'Options' ? `: ${entries.map((entry) => linkTo(entry)).join(', ')}` : '';
      return `- [${title}](#${anchorOf(title)})${listed}`;
    });
    return blocks(
      `# Reference of \`@quorumkit/${this.folder}\``,
      `This page lists the package's supported exports. A name is imported from \`@quorumkit/${this.folder}\` unless its entry names another entry point. A \`?\` marks an optional member, and defaults are in bold.`,
      contents.join('\n'),
      ...groups.flatMap(({ title, entries }) => [
        `## ${title}`,
        title === 'Errors' && this.errorTable(entries),
        !['Errors', 'Options'].includes(title) && entries.map((entry) => linkTo(entry)).join(', '),
        ...entries.map((entry) => this.entry(entry)),
      ]),
    );
  }

  private errorTable(errors: readonly Entry[]): string {
    const rows = errors.map((error) => {
      const member = membersOf(error.symbol, this.sources).find((node) => nameOf(node) === 'code');
      const type = member === undefined ? '' : typeOf(member, this.sources);
      return [linkTo(error), type.startsWith("'") ? code(type.replaceAll("'", '')) : '–'];
    });
    return table(['Error', 'Code'], rows);
  }

  private entry({ name, heading, symbol, specifiers }: Entry): string {
    const declarations = overloadsOf(symbol);
    const isError = declarations.some(isErrorClass);
    const members = membersOf(symbol, this.sources).filter((member) => !isError || nameOf(member) !== 'name');
    // An inherited member is described only under its base type, if that type has its own entry.
    const inherited = new Map<Entry, string[]>();
    const own = members.filter((member) => {
      const owner = this.entryOf(ts.findAncestor(member, (node) => ts.isSourceFile(node.parent)));
      if (owner === undefined || owner.symbol === symbol) return true;
      inherited.set(owner, [...(inherited.get(owner) ?? []), code(nameOf(member))]);
      return false;
    });
    const isMethod = (member: ts.Declaration): boolean => ts.isFunctionLike(member) && !ts.isAccessor(member);
    return blocks(
      `### ${heading}`,
      specifiers.length === 0 && 'This type is not exported by name.',
      specifiers.some((specifier) => specifier !== `@quorumkit/${this.folder}`) &&
        `Import it from ${specifiers.map(code).join(' or ')}.`,
      ...declarations.map((node) => {
        const isListed = members.length > 0 && ts.isTypeAliasDeclaration(node) && ts.isTypeLiteralNode(node.type);
        const isPlain = /^(class|interface) \w+$/.test(signatureOf(node));
        return isListed || isPlain ? this.description(node) : this.declaration(node);
      }),
      ...own.filter((member) => !isMethod(member)).map((member) => this.property(member)),
      ...[...inherited].map(([owner, names]) => `From ${linkTo(owner)}: ${[...new Set(names)].join(', ')}.`),
      ...own.filter(isMethod).map((method, index, methods) => {
        const isOverload = index > 0 && nameOf(methods[index - 1] ?? method) === nameOf(method);
        return blocks(!isOverload && `#### ${name}.${nameOf(method)}()`, this.declaration(method));
      }),
    );
  }

  private declaration(node: ts.Declaration): string {
    const links = this.typeLinks(node);
    return blocks(fenced('ts', signatureOf(node)), this.description(node), links && `Types: ${links}.`);
  }

  private property(member: ts.Declaration): string {
    const name = code(nameOf(member) + ((member as ts.PropertySignature).questionToken ? '?' : ''));
    const type = code(ts.isMethodSignature(member) ? signatureOf(member) : typeOf(member, this.sources));
    const links = this.typeLinks(member);
    const description = this.description(member);
    const head = `**${name}**: ${links.startsWith(`[${type}]`) || !links ? links || type : `${type} (${links})`}`;
    const nested = nestedMembersOf(member).map((child) => this.property(child));
    return item(blocks(description ? `${head}. ${description}` : head, ...nested));
  }

  private description(node: ts.Declaration): string {
    const comment = parseComment(commentBefore(node), (target, label) => {
      const entry = this.entries.find(({ name }) => name === target.split(/[.#]/)[0]);
      return entry && linkTo(entry, label);
    });
    return formatComment(comment).replaceAll(/^```[^]*?^```|.+/gm, (text) =>
      text.startsWith('```') ? text : text.replaceAll(statedDefault, '**$&**'),
    );
  }

  private typeLinks(node: ts.Declaration): string {
    const mentioned = new Set(typesMentionedIn(node, this.sources));
    const entries = this.entries.filter(({ symbol }) => mentioned.has(symbol));
    return entries.map((entry) => linkTo(entry)).join(', ');
  }

  private entryOf(node: ts.Node | undefined): Entry | undefined {
    return this.entries.find(({ symbol }) => symbol.declarations?.some((declaration) => declaration === node));
  }
}

function linkTo({ name, heading }: Entry, label = code(name)): string {
  return `[${label}](#${anchorOf(heading)})`;
}
