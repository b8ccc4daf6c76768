import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { ExportedMembers, type Members } from './exported-members.js';

const root = new URL('../../../../', import.meta.url);
const read = (path: string | URL): string => readFileSync(new URL(path, root), 'utf8');
const listed = <T>(name: string): Readonly<Record<string, T>> =>
  JSON.parse(read(new URL(name, import.meta.url))) as Record<string, T>;

/** The source file of a package's entry point, as `package.json` names it. */
function entryFile(entry: string): URL {
  const [, scope = '', name = '', path = ''] = /^(@\w+)\/([\w-]+)(.*)$/.exec(entry) ?? [];
  const folder = `node_modules/${scope}/${name}/`;
  const { exports } = JSON.parse(read(`${folder}package.json`)) as { exports: Record<string, Record<string, string>> };
  return new URL(exports[`.${path}`]?.['@quorumkit/source'] ?? '', new URL(folder, root));
}

/** What an entry point exports. Entry points contain only re-exports. */
function exportsOf(file: URL): readonly { readonly name: string; readonly isValue: boolean }[] {
  const source = read(file).replaceAll(/\/\*[^]*?\*\//g, '');
  const named = [...source.matchAll(/export (type )?\{([^}]*)\}/g)].flatMap(([, typeOnly, specifiers = '']) =>
    specifiers.split(',').map((specifier) => ({
      name: specifier.trim().split(' ').at(-1) ?? '',
      isValue: typeOnly === undefined && !specifier.trim().startsWith('type '),
    })),
  );
  const included = [...source.matchAll(/export \* from '(.*)\.js'/g)].map(([, path]) => new URL(`${path}.ts`, file));
  return [...named, ...included.flatMap(exportsOf)];
}

const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };
const printFlags = new URL('print-flags.mjs', import.meta.url).href;

/** Runs one of the tools as its npm script does, but without building; resolves with its exit code and what it printed. */
function run(tool: string, args: readonly string[], nodeArguments: readonly string[] = []) {
  const [path = '', ...command] = /\S+\/main\.js.*/.exec(scripts[tool] ?? '')?.[0].split(' ') ?? [];
  const main = fileURLToPath(new URL(path, root));
  return new Promise<{ code: unknown; stdout: string }>((resolve) => {
    execFile(process.execPath, [...nodeArguments, main, ...command, ...args], (error, stdout) =>
      resolve({ code: error === null ? 0 : error.code, stdout }),
    );
  });
}

describe('backward compatibility with earlier releases', () => {
  it.each(Object.entries(listed<string[]>('exports.json')))(
    '%s still exports every value that it has exported in a release',
    (entry, names) => {
      const values = exportsOf(entryFile(entry)).filter(({ isValue }) => isValue);

      expect(values.map(({ name }) => name)).toEqual(expect.arrayContaining(names));
    },
  );

  it.each(Object.entries(listed<string[]>('types.json')))(
    '%s still exports every type that it has exported in a release',
    (entry, names) => {
      expect(exportsOf(entryFile(entry)).map(({ name }) => name)).toEqual(expect.arrayContaining(names));
    },
  );

  it.each(Object.entries(listed<Record<string, string[]>>('flags.json')))(
    'the %s CLI still accepts every command and flag that it has accepted in a release',
    async (tool, commands) => {
      const { stdout } = await run(tool, [], ['--import', printFlags]);

      const wanted = Object.entries(commands).map(([command, flags]) => [command, expect.arrayContaining(flags)]);
      expect(JSON.parse(stdout)).toMatchObject(Object.fromEntries(wanted));
    },
  );
});

describe('the exported types', () => {
  let current: ExportedMembers;
  beforeAll(() => void (current = new ExportedMembers(fileURLToPath(root))));

  it.each(Object.entries(listed<Members[string]>('members.json')))(
    'of %s still have every member that they have had in a release',
    (entry, members) => {
      expect(current.missing(entry, members)).toEqual([]);
    },
  );

  it('are reported as incomplete if an export, a member or a nested member is missing', () => {
    const members = { Gone: 'a', Election: 'state gone', 'LeaderJobs.pause(1)': 'hold gone' };

    expect(current.missing('@quorumkit/leader', members)).toEqual([
      'Gone.a',
      'Election.gone',
      'LeaderJobs.pause(1).gone',
    ]);
  });
});

describe('an unknown command-line flag', () => {
  it.each(['lab', 'chaos', 'simulate', 'bench'])('makes the %s CLI exit with code 2', async (tool) => {
    expect(await run(tool, ['--no-such-flag'])).toMatchObject({ code: 2 });
  });
});
