import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';

const root = join(import.meta.dirname, '../../../..');

describe('the CommonJS build', () => {
  it.each(['raft', 'leader', 'cache'])('compiles the sources of libs/%s', (library) => {
    const compiler = join(root, 'node_modules/typescript7/bin/tsc');
    const check = (): string =>
      execFileSync(
        process.execPath,
        // Other packages are resolved to their sources, because their CommonJS builds may not exist yet.
        [compiler, '--noEmit', '-p', `libs/${library}/tsconfig.cjs.json`].concat([
          '--customConditions',
          '@quorumkit/source',
          '--rootDir',
          '.',
        ]),
        { cwd: root, encoding: 'utf8' },
      );

    expect(check()).toBe('');
  });

  it('of libs/cache does not depend on the CommonJS build of libs/leader, so the cache can be packed alone', () => {
    const args = ['node_modules/typescript7/bin/tsc', '--listFilesOnly', '-p', 'libs/cache/tsconfig.cjs.json'];

    const files = execFileSync(process.execPath, args, { cwd: root, encoding: 'utf8' });

    expect(files).toContain('leader/dist/internal.d.ts');
    expect(files).not.toContain('leader/dist/cjs/');
  });
});
