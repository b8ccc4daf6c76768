import ts from 'typescript';
import { commentBefore } from './doc-comment.js';
import { declarationsOf, type Sources } from './sources.js';

/** Methods that only Nest calls. */
const lifecycleHook = /^(onModule|onApplication|beforeApplication|(configure|intercept|catch)$)/;

/** The public, supported members of a class or an object type, including the inherited ones. */
export function membersOf(symbol: ts.Symbol, { checker }: Sources): readonly ts.Declaration[] {
  const isClass = (symbol.flags & ts.SymbolFlags.Class) !== 0;
  if (!isClass && !declarationsOf(symbol).some(isObjectType)) return [];
  // An intersection that contains a union has no single list of members.
  if (checker.getDeclaredTypeOfSymbol(symbol).isUnion()) return [];
  const statics = isClass ? checker.getTypeOfSymbol(symbol).getProperties() : [];
  const constructor = symbol.members?.get(ts.InternalSymbolName.Constructor);
  const members = [...statics, ...checker.getDeclaredTypeOfSymbol(symbol).getProperties()];
  return [...(constructor === undefined ? [] : [constructor]), ...members].flatMap(overloadsOf).filter(isSupported);
}

/** The declarations that a caller sees: the implementation of an overloaded function is not among them. */
export function overloadsOf(symbol: ts.Symbol): readonly ts.Declaration[] {
  const declarations = declarationsOf(symbol);
  if (symbol.flags & (ts.SymbolFlags.Property | ts.SymbolFlags.Accessor)) return declarations.slice(0, 1);
  return declarations.filter((node) => declarations.length === 1 || bodyOf(node) === undefined);
}

function isObjectType(node: ts.Node): boolean {
  if (ts.isTypeAliasDeclaration(node)) return ts.isTypeLiteralNode(node.type) || ts.isIntersectionTypeNode(node.type);
  return ts.isInterfaceDeclaration(node);
}

function isSupported(member: ts.Declaration): boolean {
  const comment = commentBefore(member);
  if (isPrivate(member) || /(^|\s)@internal\b/.test(comment)) return false;
  if (ts.isParameter(member))
    return isErrorClass(member.parent.parent) || !commentBefore(member.parent).includes('@internal');
  if (ts.isConstructorDeclaration(member)) {
    // Omit undocumented constructors that users do not call: those of errors, providers, and classes with private
    // dependencies.
    const hasDependencies = member.parameters.some((it) => isPrivate(it) && nameOf(it) !== 'options');
    const isCreatedElsewhere = hasDependencies || isErrorClass(member.parent) || ts.getDecorators(member.parent);
    return comment !== '' || (!isCreatedElsewhere && member.parameters.length > 0);
  }
  return !/^[#[]/.test(nameOf(member)) && !lifecycleHook.test(nameOf(member));
}

function isPrivate(member: ts.Declaration): boolean {
  return (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0;
}

export function isErrorClass(node: ts.Node): boolean {
  return (
    ts.isClassDeclaration(node) && /^extends \w*(Error|Exception)\b/.test(node.heritageClauses?.[0]?.getText() ?? '')
  );
}

export function nameOf(node: ts.Declaration): string {
  return ts.isConstructorDeclaration(node) ? 'constructor' : (ts.getNameOfDeclaration(node)?.getText() ?? '');
}

/** The declaration as it is written, without its body, members and decorators. */
export function signatureOf(node: ts.Declaration): string {
  if (ts.isVariableDeclaration(node)) {
    const { name, type, initializer } = node;
    if (type !== undefined) return `const ${name.getText()}: ${textOf(type)}`;
    if (initializer !== undefined && ts.isArrowFunction(initializer))
      return `function ${name.getText()}${signatureOf(initializer).replace(/ =>$/, '')}`;
    return `const ${/=> \{|^\w+ = \[\n/.test(textOf(node)) ? name.getText() : textOf(node)}`;
  }
  const hasMembers = ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node);
  const start = (ts.canHaveDecorators(node) && ts.getDecorators(node)?.at(-1)?.end) || node.getStart();
  const end = hasMembers ? node.members.pos - 1 : (bodyOf(node)?.pos ?? node.end);
  const text = textOf(node, start, end).replaceAll(/^(export |async |override |abstract (?!class))+|;$/g, '');
  return ts.isConstructorDeclaration(node)
    ? text.replaceAll(/(?<=^ +|\(|, )(private |protected |readonly )+/gm, '')
    : text;
}

/** The type of a property on one line. If it has no annotation, this is its constant value or its inferred type. */
export function typeOf(member: ts.Declaration, { checker }: Sources): string {
  const { type } = member as ts.PropertyDeclaration;
  if (type === undefined) {
    const inferred = checker.typeToString(checker.getTypeAtLocation(member)).replaceAll('"', "'");
    // Dependencies are not parsed, so their types are inferred as `any`. Show an ellipsis instead.
    return inferred === 'any' ? '…' : inferred;
  }
  return oneLine(textOf(type));
}

/** Source text on one line, without comments. */
export function oneLine(text: string): string {
  return text
    .replaceAll(/\/\*\*[^]*?\*\/|^ *\/\/.*|\breadonly (?=\w+\??:)/gm, '')
    .replaceAll(/(?<=[(<])\n\s*|,?\n\s*(?=[)>])|;(?=\s*\})|^\| /g, '')
    .replaceAll(/\s+/g, ' ');
}

/** The documented members of the object types that are written inside a property's type. */
export function nestedMembersOf(node: ts.Node): readonly ts.Declaration[] {
  if (ts.isTypeLiteralNode(node)) return node.members.filter((it) => commentBefore(it) !== '' && isSupported(it));
  return visibleChildrenOf(node).flatMap(nestedMembersOf);
}

/** The named types that a declaration mentions, apart from those in its members. */
export function typesMentionedIn(node: ts.Node, sources: Sources): readonly ts.Symbol[] {
  const symbol = ts.isTypeReferenceNode(node) ? sources.symbolAt(node.typeName) : undefined;
  const isNamed = symbol !== undefined && !(symbol.flags & ts.SymbolFlags.TypeParameter);
  return [
    ...(isNamed ? [symbol] : []),
    ...visibleChildrenOf(node).flatMap((child) => typesMentionedIn(child, sources)),
  ];
}

function visibleChildrenOf(node: ts.Node): readonly ts.Node[] {
  if (ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node)) return [];
  if (ts.isTypeLiteralNode(node)) return node.members.filter(isSupported);
  const children: ts.Node[] = [];
  ts.forEachChild(node, (child) => void children.push(child));
  const isHidden = (child: ts.Node): boolean =>
    child === bodyOf(node) || (child === (node as ts.VariableDeclaration).initializer && !ts.isArrowFunction(child));
  return children.filter((child) => !isHidden(child));
}

function bodyOf(node: ts.Node): ts.Node | undefined {
  return (node as ts.FunctionLikeDeclaration).body;
}

/** Source text without the indentation of the line on which the node starts. */
function textOf(node: ts.Node, start = node.getStart(), end = node.end): string {
  const { text } = node.getSourceFile();
  const indentation = /^ */.exec(text.slice(text.lastIndexOf('\n', start) + 1, start))?.[0] ?? '';
  return text.slice(start, end).replaceAll(`\n${indentation}`, '\n').trim();
}
