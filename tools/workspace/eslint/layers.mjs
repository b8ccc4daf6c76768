import { dirname, join, relative, resolve, sep } from 'node:path';

/**
 * Lets the imports of a library run one way: a file may import from its own entry of the table and from the rows below.
 * Imports of types count. Specs, `testing` folders and the entry files in `src` are exempt; every other file needs an entry.
 *
 * @param {string} project the library's folder
 * @param {string[][]} rows top first. An entry is a folder below `src` (`order`, `order/ledger`) or a file without its
 *   extension; a file belongs to the longest entry that fits.
 */
export function layers(project, rows) {
  const rule = oneWay(join(project, 'src'), rows);
  return {
    files: ['src/**/*.ts'],
    ignores: ['src/{index,internal}.ts', '**/*.spec.ts', '**/testing/**'],
    plugins: { layers: { rules: { 'one-way': rule } } },
    rules: { 'layers/one-way': 'error' },
  };
}

const messages = {
  unlisted: "{{path}} is in no layer. Add its folder to the table in the library's eslint.config.mjs.",
  notBelow:
    "{{from}} may not import {{to}}, which is not below it in the table in the library's eslint.config.mjs. Move what both need to a lower layer.",
};

// A custom rule, because no-restricted-imports sees only an import's text, not the folder that `../log` means.
function oneWay(source, rows) {
  const entries = rows
    .flatMap((names, row) => names.map((name) => ({ name, row })))
    .sort((one, other) => other.name.length - one.name.length);
  const pathOf = (file) => relative(source, file.replace(/\.[jt]s$/, '')).replaceAll(sep, '/');
  const entryOf = (path) => entries.find(({ name }) => `${path}/`.startsWith(`${name}/`));

  function create(context) {
    const path = pathOf(context.filename);
    const from = entryOf(path);
    if (from === undefined)
      return { Program: (node) => context.report({ node, messageId: 'unlisted', data: { path } }) };
    return {
      // Matches every module specifier: `import`, `export … from`, and `import()` of a value or a type.
      'Literal.source'(node) {
        if (!node.value.startsWith('.')) return;
        const target = pathOf(resolve(dirname(context.filename), node.value));
        const to = entryOf(target);
        if (to === from || (to !== undefined && to.row > from.row)) return;
        context.report({ node, messageId: 'notBelow', data: { from: from.name, to: to?.name ?? target } });
      },
    };
  }

  return { meta: { type: 'problem', messages }, create };
}
