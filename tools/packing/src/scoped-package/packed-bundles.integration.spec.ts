import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

const root = join(import.meta.dirname, '../../../..');
const exportOf = (name: string) => ({ types: `./dist/${name}.d.ts`, default: `./dist/${name}.js` });
const options = { rootDir: 'src', types: [], lib: ['es2023'], declaration: true };

describe('the bundles of a package', () => {
  let project: string;
  const node = (...args: string[]) =>
    execFileSync(process.execPath, args, { cwd: project, encoding: 'utf8', stdio: 'pipe' }).trim();
  const build = () => node(join(root, 'node_modules/typescript7/bin/tsc'), '-b', 'tsconfig.lib.json');
  const packing = (step: string) => node(join(root, 'tools/packing/dist/main.js'), step);
  const colour = () => node('--input-type=module', '-e', "console.log((await import('@quorumkit/toy')).colour)");
  const read = (file: string) => readFileSync(join(project, file), 'utf8');
  const compiled = () =>
    readdirSync(join(project, 'dist'), { recursive: true, encoding: 'utf8' })
      .filter((name) => statSync(join(project, 'dist', name)).isFile())
      .map((name) => [name, read(`dist/${name}`)]);
  function write(files: Record<string, string | object>) {
    for (const [file, content] of Object.entries(files)) {
      mkdirSync(dirname(join(project, file)), { recursive: true });
      writeFileSync(join(project, file), typeof content === 'string' ? content : JSON.stringify(content));
    }
  }

  beforeEach(() => {
    project = mkdtempSync(join(tmpdir(), 'packed-bundles-'));
    write({
      'package.json': {
        name: '@quorumkit/toy',
        version: '1.0.0',
        type: 'module',
        files: ['dist'],
        exports: { '.': exportOf('index'), './testing': exportOf('testing') },
      },
      'README.md': '',
      'tsconfig.lib.json': {
        compilerOptions: {
          ...options,
          module: 'nodenext',
          composite: true,
          outDir: 'dist',
          tsBuildInfoFile: 'dist/tsconfig.lib.tsbuildinfo',
        },
        include: ['src'],
      },
      'src/index.ts': "export * from './toy.js';",
      'src/testing.ts': "export { Toy } from './toy.js';",
      'src/toy.ts': "export class Toy {}\nexport const colour: string = 'red';",
    });
    build();
  });
  afterEach(() => rmSync(project, { recursive: true }));

  it('replace the entry points only while it is packed', () => {
    const before = compiled();

    packing('prepack');
    expect(read('dist/index.js')).toContain('chunks/');
    packing('postpack');

    expect(compiled()).toEqual(before);
  });

  it.each(['toy', 'index'])('hide no edit of %s.ts after a killed pack, from the checkout or the next pack', (file) => {
    packing('prepack');
    write({ [`src/${file}.ts`]: "export class Toy {}\nexport const colour: string = 'blue';" });

    build();
    const rebuilt = read('dist/index.js');
    expect(colour()).toBe('blue');

    packing('prepack');
    expect([colour(), node('--input-type=commonjs', '-p', "require('@quorumkit/toy').colour")]).toEqual([
      'blue',
      'blue',
    ]);
    packing('postpack');
    expect([colour(), read('dist/index.js')]).toEqual(['blue', rebuilt]);
  });

  it('fail the pack if a build replaces them before it has ended', () => {
    packing('prepack');
    build();

    expect(() => packing('postpack')).toThrow('Do not use the tarball');
    expect(colour()).toBe('red');
  });

  it.each([
    ['installed', { 'node_modules/paint/index.js': 'globalThis.paint = 1;' }],
    ['missing', {}],
  ])('fail the pack, and change nothing, if an undeclared package is imported and %s', (_, files) => {
    write({ ...files, 'dist/index.js': "import 'paint';" });
    const before = compiled();

    expect(() => packing('prepack')).toThrow(/it uses \S*paint/);
    expect(compiled()).toEqual(before);
  });
});
