import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../../..');
const libraries = readdirSync(join(root, 'libs'));

type Case = readonly [title: string, file: string, code: string, complaint?: string];

const wire = 'leader/src/wire/calls/a.ts';
const upwards = 'wire may not import group';
const demonstration = "await import('@toystore/demo/message-trace');";
const tool = '../tools/bench/src/a.ts';
const deprecated = 'SystemClock is deprecated in @quorumkit/leader';
const cases: readonly Case[] = [
  ['allows an import from below', wire, "import '../../primitives/b.js';"],
  ['allows a subfolder that is named like a higher layer', wire, "import '../group/b.js';"],
  ['allows a spec any import', 'leader/src/wire/a.spec.ts', "import '../nest/b.js';"],
  ['refuses an import from above', wire, "import '../../group/b.js';", upwards],
  ['refuses a type from above', wire, "import type { _B } from '../../group/b.js';", upwards],
  ['refuses an inline type from above', wire, "export type A = import('../../group/b.js').B;", upwards],
  ['refuses a re-export from above', wire, "export { b } from '../../group/b.js';", upwards],
  ['refuses a dynamic import from above', wire, "await import('../../group/b.js');", upwards],
  ['refuses the way round through the index', wire, "import '../../index.js';", 'wire may not import index'],
  ['refuses an import within a row', 'leader/src/engines/a.ts', "import '../directory/b.js';", 'engines may not'],
  ['refuses a clock in the consensus core', 'raft/src/election/a.ts', 'Date.now();', "Unexpected use of 'Date'"],
  ['refuses a clock in the core of the cache', 'cache/src/core/a.ts', 'Date.now();', "Unexpected use of 'Date'"],
  ['refuses the demonstration in a service', '../apps/order/src/a.ts', demonstration, 'does not know the demo'],
  ['allows the demonstration in the root module of a service', '../apps/order/src/app.module.ts', demonstration],
  ['allows a supported name', tool, "export { Election } from '@quorumkit/leader';"],
  ['allows a name from an internal entry point', tool, "export { SystemClock } from '@quorumkit/leader/internal';"],
  [
    'rejects an internal entry point in a service',
    '../apps/order/src/app.module.ts',
    "export type { Leader } from '@quorumkit/leader/internal';",
    'Use a supported name',
  ],
  ['rejects a deprecated import', tool, "import { SystemClock as _C } from '@quorumkit/leader';", deprecated],
  ['rejects a deprecated re-export', tool, "export { SystemClock } from '@quorumkit/leader';", deprecated],
  ['rejects a deprecated type', tool, "import type { StoreTrace as _S } from '@quorumkit/leader';", 'StoreTrace is'],
  ['rejects a deprecated member', tool, "import * as a from '@quorumkit/leader'; new a.SystemClock();", deprecated],
  [
    'rejects a deprecated dynamic import',
    tool,
    "export const { SystemClock } = await import('@quorumkit/leader');",
    deprecated,
  ],
  ...libraries.map((name): Case => [`refuses an unlisted folder in ${name}`, `${name}/src/new/a.ts`, '', 'no layer']),
];

// The script runs in a separate process, so that ESLint loads the configurations as it does for `npm run lint`.
const lintCases = `
  import { ESLint } from 'eslint';
  const eslint = new ESLint({ ruleFilter: ({ ruleId }) => !ruleId.startsWith('@nx/') });
  const complaints = {};
  for (const [title, file, code] of JSON.parse(process.argv[1])) {
    const [{ messages }] = await eslint.lintText(code, { filePath: 'libs/' + file });
    complaints[title] = messages.map(({ message }) => message);
  }
  console.log(JSON.stringify(complaints));
`;

describe('the lint rules for libraries', () => {
  let complaints: Record<string, readonly string[]>;

  beforeAll(() => {
    const args = ['--input-type=module', '--eval', lintCases, JSON.stringify(cases)];
    complaints = JSON.parse(execFileSync(process.execPath, args, { cwd: root, encoding: 'utf8' }));
  });

  it.each(cases.map(([title, , , complaint]) => ({ title, complaint })))('$title', ({ title, complaint }) => {
    expect(complaints[title]).toEqual(complaint === undefined ? [] : [expect.stringContaining(complaint)]);
  });
});
