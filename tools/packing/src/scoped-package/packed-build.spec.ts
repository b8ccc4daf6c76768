import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { reachableFiles } from '../reachable-files.js';
import { checkPackedFiles, restoreBuild, trimBuild } from './packed-build.js';

const entry = "export * from './a/used.js';\n// import './a/fixture.js';\nawait import('./lazy.js');\n";
const mappedEntry = `${entry}//# sourceMappingURL=index.js.map`;
const exports = {
  '.': {
    '@quorumkit/source': './src/index.ts',
    types: './dist/index.d.ts',
    default: './dist/index.js',
  },
};
const manifest = (files: readonly string[]): string => JSON.stringify({ name: 'a', version: '1.0.0', exports, files });

describe('the build output that is packed for npm', () => {
  let project: string;
  const read = (file: string): string => readFileSync(join(project, file), 'utf8');
  function write(files: Readonly<Record<string, string>>): void {
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(project, file)), { recursive: true });
      writeFileSync(join(project, file), text);
    }
  }

  beforeEach(() => {
    project = mkdtempSync(join(tmpdir(), 'packed-build-'));
    write({
      'package.json': manifest(['dist']),
      'src/index.ts': '',
      'dist/index.js': mappedEntry,
      'dist/index.js.map': '{}',
      'dist/index.d.ts': "export type A = import('./a/options.js').A;",
      'dist/lazy.js': "import 'node:fs';",
      'dist/a/used.js': "import '../index.js';",
      'dist/a/used.d.ts': '',
      'dist/a/options.js': '',
      'dist/a/options.d.ts': '',
      'dist/a/fixture.js': '',
      'dist/trials/model.js': '',
    });
  });
  afterEach(() => rmSync(project, { recursive: true }));

  it('consists of the modules and declarations that the entry points import', () => {
    expect([...reachableFiles(project)].sort()).toEqual([
      'dist/a/options.d.ts',
      'dist/a/used.js',
      'dist/index.d.ts',
      'dist/index.js',
      'dist/lazy.js',
    ]);
  });

  it('contains only files reachable from the entry points after trimBuild', () => {
    trimBuild(project);

    expect(() => checkPackedFiles(project)).not.toThrow();
  });

  it('fails checkPackedFiles if npm would pack an unreachable file or omit a reachable one', () => {
    write({ 'package.json': manifest(['dist', 'src', '!dist/lazy.js']) });
    trimBuild(project);

    expect(() => checkPackedFiles(project)).toThrow('unreachable: src/index.ts\nmissing: dist/lazy.js');
  });

  it('loses its source map comments in trimBuild and regains them in restoreBuild, even if each runs twice', () => {
    trimBuild(project);
    trimBuild(project);
    expect(read('dist/index.js')).toBe(entry);

    restoreBuild(project);
    restoreBuild(project);

    expect(read('dist/index.js')).toBe(mappedEntry);
    expect(existsSync(join(project, 'dist/a/.npmignore'))).toBe(false);
  });
});
