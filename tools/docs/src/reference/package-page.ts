import ts from 'typescript';
import {
  isErrorClass,
  membersOf,
  nameOf,
  nestedMembersOf,
  oneLine,
  overloadsOf,
  signatureOf,
  typeOf,
  typesMentionedIn,
} from './declarations.js';
import { commentBefore, formatComment, parseComment } from './doc-comment.js';
import { anchorOf, blocks, code, fenced, item, table } from './markdown.js';
import { entriesOf, type Entry, sections } from './package-entries.js';
import { declarationsOf, type Sources } from './sources.js';
import { UnexportedTypes } from './unexported-types.js';

/** Matches a phrase that states a default value, such as "Default: 5", up to the end of its clause. */
const statedDefault =
  /\b(?:Default:|Defaults to|[Tt]he default is) (?:`[^`]*`|[^`\n])+?(?=[.;](?:\s|$))|\b[Bb]y default\b/g;

/** The sections whose entries the table of contents lists. */
const listedInContents = ['Modules', 'Decorators', 'Options'];

/** Renders the API reference page of the package in `libs/<folder>`. */
export class PackagePage {
  private readonly entries: readonly Entry[];
  private readonly unexported: UnexportedTypes;

  constructor(
    private readonly folder: string,
    private readonly sources: Sources,
  ) {
    this.entries = entriesOf(folder, sources);
    this.unexported = new UnexportedTypes(folder, this.entries, sources);
  }

  /** @throws Error if a supported export has no doc comment, or takes options whose type is not exported */
  render(): string {
    const undocumented = this.entries.filter(({ symbol }) => !declarationsOf(symbol).some(commentBefore));
    if (undocumented.length > 0)
      throw new Error(`Add a doc comment to these exports: ${undocumented.map(({ name }) => name).join(', ')}.`);
    const missing = this.unexported.missingExports();
    if (missing.length > 0)
      throw new Error(
        `Export these option types from @quorumkit/${this.folder}, or mark the members that use them @internal: ${missing.join(', ')}.`,
      );

    const groups = sections
      .map((title) => ({ title, entries: this.entries.filter(({ section }) => section === title) }))
      .filter(({ entries }) => entries.length > 0);
    const contents = groups.map(({ title, entries }) => {
      const listed = listedInContents.includes(title) ? `: ${entries.map((entry) => linkTo(entry)).join(', ')}` : '';
      return `- [${title}](#${anchorOf(title)})${listed}`;
    });
    return blocks(
      `# Reference of \`@quorumkit/${this.folder}\``,
      `This page lists the package's supported exports. A name is imported from \`@quorumkit/${this.folder}\` unless its entry names another entry point. A \`?\` marks an optional member, and defaults are in bold.`,
      contents.join('\n'),
      ...groups.flatMap(({ title, entries }) => [
        `## ${title}`,
        title === 'Errors' && this.errorTable(entries),
        !['Errors', ...listedInContents].includes(title) && entries.map((entry) => linkTo(entry)).join(', '),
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

  private entry(entry: Entry): string {
    const { name, heading, symbol, specifiers } = entry;
    const { members, inherited, bases } = this.contentsOf(symbol);
    const isMethod = (member: ts.Declaration): boolean => ts.isFunctionLike(member) && !ts.isAccessor(member);
    const methods = members.filter(isMethod);
    const types = [...this.unexported.owners].flatMap(([type, owner]) => (owner === entry ? [type] : []));
    // The members of a base type are listed with the entry's own members.
    const described = types.filter((type) => !declarationsOf(type).some((node) => bases.includes(node)));
    return blocks(
      `### ${heading}`,
      specifiers.some((specifier) => specifier !== `@quorumkit/${this.folder}`) &&
        `Import it from ${specifiers.map(code).join(' or ')}.`,
      ...overloadsOf(symbol).map((node) =>
        isDescribedByMembers(node, members) ? this.description(node) : this.declaration(node, entry),
      ),
      ...members.filter((member) => !isMethod(member)).map((member) => this.property(member, entry)),
      ...inherited,
      ...methods.map((method, index) => {
        const isOverload = index > 0 && nameOf(methods[index - 1] ?? method) === nameOf(method);
        return blocks(!isOverload && `#### ${name}.${nameOf(method)}()`, this.declaration(method, entry));
      }),
      described.some((type) => type.name !== name) && `\`${name}\` uses these types, which are not exported:`,
      ...described.map((type) => this.unexportedType(type, entry)),
    );
  }

  /** An inherited member is described only under its base type, if that type has its own entry. */
  private contentsOf(symbol: ts.Symbol): Contents {
    const isError = declarationsOf(symbol).some(isErrorClass);
    const inherited = new Map<Entry, string[]>();
    const bases = new Set<ts.Node>();
    const members = membersOf(symbol, this.sources).filter((member) => {
      const parent = ts.findAncestor(member, (node) => ts.isSourceFile(node.parent)) ?? member;
      if (declares(symbol, parent)) return !isError || nameOf(member) !== 'name';
      const owner = this.entries.find((entry) => declares(entry.symbol, parent));
      if (owner === undefined) bases.add(parent);
      else inherited.getOrInsert(owner, []).push(code(nameOf(member)));
      return owner === undefined;
    });
    return {
      members,
      inherited: [...inherited].map(([owner, names]) => `From ${linkTo(owner)}: ${[...new Set(names)].join(', ')}.`),
      bases: [...bases],
    };
  }

  private unexportedType(type: ts.Symbol, within: Entry): string {
    const { members, inherited } = this.contentsOf(type);
    const parts = overloadsOf(type).map((node) => {
      const name = `**${code(type.name)}**`;
      if (isDescribedByMembers(node, members)) return [name, this.description(node)].filter(Boolean).join('. ');
      return blocks(name, this.declaration(node, within));
    });
    return item(blocks(...parts, ...members.map((member) => this.property(member, within)), ...inherited));
  }

  private declaration(node: ts.Declaration, within: Entry): string {
    const links = this.typeLinks(node, within);
    return blocks(fenced('ts', signatureOf(node)), this.description(node), links && `Types: ${links}.`);
  }

  private property(member: ts.Declaration, within: Entry): string {
    const name = code(nameOf(member) + ((member as ts.PropertySignature).questionToken ? '?' : ''));
    const type = code(ts.isMethodSignature(member) ? oneLine(signatureOf(member)) : typeOf(member, this.sources));
    const links = this.typeLinks(member, within);
    const description = this.description(member);
    const head = `**${name}**: ${links.startsWith(`[${type}]`) || !links ? links || type : `${type} (${links})`}`;
    const nested = nestedMembersOf(member).map((child) => this.property(child, within));
    return item(blocks(description ? `${head}. ${description}` : head, ...nested));
  }

  private description(node: ts.Declaration): string {
    const comment = parseComment(commentBefore(node), (target, label) => {
      const [name] = target.split(/[.#]/);
      const entry =
        this.entries.find((it) => it.name === name) ??
        [...this.unexported.owners].find(([type]) => type.name === name)?.[1];
      return entry && linkTo(entry, label);
    });
    return formatComment(comment).replaceAll(/^```[^]*?^```|.+/gm, (text) =>
      text.startsWith('```') ? text : text.replaceAll(statedDefault, '**$&**'),
    );
  }

  /** Links each type that the declaration mentions to the entry that describes it. */
  private typeLinks(node: ts.Declaration, within: Entry): string {
    const links = typesMentionedIn(node, this.sources).flatMap((type) => {
      const entry = this.entries.find(({ symbol }) => symbol === type);
      if (entry !== undefined) return [linkTo(entry)];
      const owner = this.unexported.owners.get(type);
      return owner === undefined || owner === within ? [] : [linkTo(owner, code(type.name))];
    });
    return [...new Set(links)].sort().join(', ');
  }
}

interface Contents {
  readonly members: readonly ts.Declaration[];
  /** A sentence for each exported base type, which names the members that come from it. */
  readonly inherited: readonly string[];
  /** The declarations of the base types that are not exported. */
  readonly bases: readonly ts.Node[];
}

function declares(symbol: ts.Symbol, node: ts.Node): boolean {
  return declarationsOf(symbol).some((declaration) => declaration === node);
}

/** Whether the declaration's signature would add nothing to the list of its members. */
function isDescribedByMembers(node: ts.Declaration, members: readonly ts.Declaration[]): boolean {
  const isListed = members.length > 0 && ts.isTypeAliasDeclaration(node) && ts.isTypeLiteralNode(node.type);
  return isListed || /^(class|interface) \w+$/.test(signatureOf(node));
}

function linkTo({ name, heading }: Entry, label = code(name)): string {
  return `[${label}](#${anchorOf(heading)})`;
}
