import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from '@jest/globals';

const root = new URL('../../../../', import.meta.url);
const read = (path: string | URL): string => readFileSync(new URL(path, root), 'utf8');
const listed = <T>(name: string): Readonly<Record<string, T>> =>
  JSON.parse(read(new URL(name, import.meta.url))) as Record<string, T>;

/** The source of a package's entry point, as `package.json` names it. */
function entrySource(entry: string): string {
  const [, scope = '', name = '', path = ''] = /^(@\w+)\/([\w-]+)(.*)$/.exec(entry) ?? [];
  const folder = `node_modules/${scope}/${name}/`;
  const { exports } = JSON.parse(read(`${folder}package.json`)) as { exports: Record<string, Record<string, string>> };
  return read(new URL(exports[`.${path}`]?.['@quorumkit/source'] ?? '', new URL(folder, root)));
}

/** What an entry point exports as values. Entry points hold named re-exports and nothing else. */
function valuesOf(source: string): readonly string[] {
  return [...source.matchAll(/export \{([^}]*)\}/g)]
    .flatMap(([, names = '']) => names.split(','))
    .map((name) => name.trim().split(' as ').at(-1) ?? '')
    .filter((name) => name !== '' && !name.startsWith('type '));
}

const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };
const printFlags = new URL('print-flags.mjs', import.meta.url).href;

/** Runs one of the tools as its npm script does; resolves with its exit code and what it printed. */
function run(tool: string, args: readonly string[], nodeArguments: readonly string[] = []) {
  const [path = '', ...command] = scripts[tool]?.split(' node ').at(-1)?.split(' ') ?? [];
  const main = fileURLToPath(new URL(path, root));
  return new Promise<{ code: unknown; stdout: string }>((resolve) => {
    execFile(process.execPath, [...nodeArguments, main, ...command, ...args], (error, stdout) =>
      resolve({ code: error === null ? 0 : error.code, stdout }),
    );
  });
}

describe('what earlier releases offered', () => {
  it.each(Object.entries(listed<string[]>('exports.json')))('is still exported by %s', (entry, names) => {
    expect(valuesOf(entrySource(entry))).toEqual(expect.arrayContaining(names));
  });

  it.each(Object.entries(listed<Record<string, string[]>>('flags.json')))(
    'is still taken by the command line of %s',
    async (tool, commands) => {
      const { stdout } = await run(tool, [], ['--import', printFlags]);

      const wanted = Object.entries(commands).map(([command, flags]) => [command, expect.arrayContaining(flags)]);
      expect(JSON.parse(stdout)).toMatchObject(Object.fromEntries(wanted));
    },
  );
});

describe('a wrong command line', () => {
  it.each(['lab', 'chaos', 'simulate', 'bench'])('ends %s with 2', async (tool) => {
    expect(await run(tool, ['--no-such-flag'])).toMatchObject({ code: 2 });
  });
});
