import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The deprecated names of each public entry point, such as `@quorumkit/leader/testing`. */
const deprecatedNames = new Map(
  ['leader', 'cache', 'raft'].flatMap((library) => {
    const folder = join(import.meta.dirname, '../../../libs', library);
    const { name, exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    return Object.entries(exports)
      .filter(([, target]) => target['@quorumkit/source']?.endsWith('/index.ts'))
      .map(([path, target]) => [
        name + path.slice(1),
        deprecatedIn(join(folder, dirname(target['@quorumkit/source']))),
      ]);
  }),
);

function deprecatedIn(folder) {
  const file = join(folder, 'deprecated.ts');
  const source = existsSync(file) ? readFileSync(file, 'utf8') : '';
  return new Set([...source.matchAll(/\*\/\s*(?:type )?(?:\w+ as )?(\w+)/g)].map(([, name]) => name));
}

// This rule stands in for typescript-eslint's no-deprecated, whose type checking makes linting several times slower.
function create(context) {
  const check = (source, node) => {
    if (node !== undefined && deprecatedNames.get(source?.value)?.has(node.name))
      context.report({ node, messageId: 'deprecated', data: { name: node.name, entry: source.value } });
  };
  return {
    ImportSpecifier: (node) => check(node.parent.source, node.imported),
    ExportSpecifier: (node) => check(node.parent.source, node.local),
    ImportNamespaceSpecifier(node) {
      for (const { identifier } of context.sourceCode.getDeclaredVariables(node)[0].references)
        check(node.parent.source, identifier.parent.property ?? identifier.parent.right);
    },
    'AwaitExpression > ImportExpression'(node) {
      const { id, property } = node.parent.parent;
      for (const name of id?.properties?.map(({ key }) => key) ?? [property]) check(node.source, name);
    },
  };
}

const messages = {
  deprecated:
    "{{name}} is deprecated in {{entry}}. Use its replacement, or import it from the package's /internal or /internal/testing entry point (tools/packing/README.md).",
};

/** Rejects the deprecated names of the published packages. */
export const supportedApi = {
  plugins: { api: { rules: { 'no-deprecated': { meta: { type: 'problem', messages }, create } } } },
  rules: { 'api/no-deprecated': 'error' },
};
