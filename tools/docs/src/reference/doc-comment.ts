import ts from 'typescript';
import { blocks, code, fenced } from './markdown.js';

/** A doc comment as Markdown. */
export interface DocComment {
  readonly text: string;
  readonly tags: readonly { readonly name: string; readonly text: string }[];
}

/** Returns the Markdown for `{@link target label}`, or `undefined` to show it as code. */
export type LinkResolver = (target: string, label: string) => string | undefined;

const fence = /(^```[^]*?^```)/m;
/**
 * Matches the start of a block tag such as `@param`. TypeScript's parser is not used, because it mistakes a decorator
 * in an example for a tag.
 */
const blockTag = /^@(?=[a-z]\w*(?:\s|$))/m;

/** The text of the doc comment before a declaration, without its asterisks. It is empty if there is no comment. */
export function commentBefore(node: ts.Node): string {
  const { text } = node.getSourceFile();
  const owner = ts.isVariableDeclaration(node) ? node.parent.parent : node;
  const comments = ts.getLeadingCommentRanges(text, owner.pos)?.map(({ pos, end }) => text.slice(pos, end));
  const comment = comments?.findLast((candidate) => candidate.startsWith('/**')) ?? '';
  return comment
    .slice(3, -2)
    .replaceAll(/^ *\* ?/gm, '')
    .trim();
}

export function parseComment(comment: string, resolve: LinkResolver): DocComment {
  const [text = '', ...tags] = comment.split(blockTag);
  return {
    text: markdownOf(text, resolve),
    tags: tags.map((tag) => {
      const [, name = '', rest = ''] = /^(\w+)([^]*)$/.exec(tag) ?? [];
      const isBareCode = name === 'example' && !fence.test(rest);
      return { name, text: isBareCode ? fenced('ts', rest.trim()) : markdownOf(rest, resolve) };
    }),
  };
}

/** Formats a doc comment as Markdown: its description, parameters, result, errors and examples. */
export function formatComment({ text, tags }: DocComment): string {
  const labels: Readonly<Record<string, string>> = { returns: 'Returns', throws: 'Throws', see: 'See' };
  const listed = tags.flatMap((tag) => {
    if (tag.name === 'param' || tag.name === 'typeParam') return [tag.text.replace(/^(\S+) (?:- )?/, '- `$1`: ')];
    return tag.name === 'example' ? [] : [`- ${labels[tag.name] ?? tag.name}: ${tag.text}`];
  });
  return blocks(text, listed.join('\n'), ...tags.filter(({ name }) => name === 'example').map((tag) => tag.text));
}

function markdownOf(text: string, resolve: LinkResolver): string {
  const parts = text.split(fence).map((part) => (part.startsWith('```') ? part : proseOf(part.trim(), resolve)));
  return blocks(...parts);
}

function proseOf(text: string, resolve: LinkResolver): string {
  return (
    text
      // Unwrap the lines, except where a paragraph, a list item or a table row starts.
      .replaceAll(/(?<=\S)\n(?! *(?:[-|] |\d+\. )) *(?=\S)/g, ' ')
      .replaceAll(/\{@link ([^\s}|]+)[ |]*([^}]*)\}/g, (_, target: string, given: string) => {
        const label = given || code(target);
        return resolve(target, label) ?? label;
      })
      .replaceAll(/`[^`]*`|</g, (match) => (match === '<' ? '\\<' : match))
      // Doc comments link to the manual from the repository root. Make those links relative to docs/reference.
      .replaceAll('](docs/', '](../')
  );
}
