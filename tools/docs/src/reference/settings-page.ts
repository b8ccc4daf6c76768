import { join } from 'node:path';
import ts from 'typescript';
import { commentBefore, parseComment } from './doc-comment.js';
import { anchorOf, blocks, capitalized, code, table } from './markdown.js';
import type { PrintedSetting } from './print-settings.js';
import { declarationsOf, type Sources } from './sources.js';
import { jsonFromNode, readText } from './workspace.js';

const services = [
  { app: 'frontend', title: 'frontend' },
  { app: 'order', title: 'order replica' },
  { app: 'catalog', title: 'catalog' },
];

export const schemaPaths = services.map(({ app }) => `apps/${app}/src/config/${app}.config.ts`);

interface Setting {
  readonly cells: readonly string[];
  readonly notes: string;
}

export function printedSettings(): Promise<readonly (readonly PrintedSetting[])[]> {
  return jsonFromNode([join(import.meta.dirname, 'print-settings.js'), ...services.map(({ app }) => app)]);
}

/** The settings of the store. A setting that is the same in several services is listed once, under all their names. */
export function settingsPage(printed: readonly (readonly PrintedSetting[])[], sources: Sources): string {
  const users = new Map<string, { setting: Setting; titles: string[] }>();
  for (const [index, { title }] of services.entries())
    for (const field of printed[index] ?? []) {
      const setting = describe(field, schemaPaths[index] ?? '', sources);
      users.getOrInsert(JSON.stringify(setting), { setting, titles: [] }).titles.push(title);
    }
  const chapters = new Map<string, Setting[]>();
  for (const { setting, titles } of [...users.values()].sort(
    (left, right) => right.titles.length - left.titles.length,
  )) {
    const title = titles.length === services.length ? 'Every process' : capitalized(titles.join(' and '));
    chapters.getOrInsert(title, []).push(setting);
  }
  const rejections = printed.flat().flatMap((it) => (it.rejection ? [`- ${code(it.variable)}: ${it.rejection}.`] : []));
  return blocks(
    readText('tools/docs/src/reference/settings-introduction.md').trim(),
    [...chapters.keys(), 'The lab'].map((title) => `- [${title}](#${anchorOf(title)})`).join('\n'),
    ...[...chapters].flatMap(([title, settings]) => [
      `## ${title}`,
      table(
        ['Variable', 'Default', 'With `npm start`', 'Values', 'Meaning'],
        settings.map(({ cells }) => cells),
      ),
      ...settings.map(({ cells, notes }) => notes && `**${cells[0]}**: ${notes}`),
    ]),
    '## The lab',
    'The lab has [options](commands.md#lab-up) instead of settings of its own. `npm start` rejects these variables:',
    [...new Set(rejections)].join('\n'),
  );
}

/** Documents one setting. The first paragraph of its doc comment goes into the table, and the rest below it. */
function describe(field: PrintedSetting, path: string, sources: Sources): Setting {
  const { checker } = sources;
  const property = checker.getTypeOfSymbol(sources.exported(path, 'schema')).getProperty(field.key);
  const [node] = property === undefined ? [] : declarationsOf(property);
  if (node === undefined || commentBefore(node) === '')
    throw new Error(`Add a doc comment to ${field.key} in the schema of ${path}.`);
  // Replace a link to a constant with the constant's value, so that a doc comment does not have to repeat a default.
  const { text, tags } = parseComment(commentBefore(node), (name) => {
    const constant = checker.resolveName(name, node, ts.SymbolFlags.Variable, true);
    return constant && code(checker.typeToString(checker.getTypeOfSymbol(constant)));
  });
  const [meaning = '', ...notes] = text.split('\n\n');
  const withStart = field.rejection ? 'Rejected' : tags.find(({ name }) => name === 'withNpmStart')?.text;
  // Format URLs as code, because Markdown would turn a bare URL into a link.
  const values = capitalized(field.wanted).replace(/\S*http:[^\s,]+/, code);
  const fallback = field.default === undefined ? '–' : code(field.default);
  return {
    cells: [code(field.variable), fallback, withStart ?? 'Passed on', values, meaning],
    notes: blocks(...notes),
  };
}
