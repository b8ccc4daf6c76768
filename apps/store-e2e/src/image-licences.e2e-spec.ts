import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it } from '@jest/globals';

const dockerfile = readFileSync(new URL('../../../Dockerfile', import.meta.url), 'utf8');

it("the Dockerfile's step that prunes the dependencies removes types and source maps, but no licence", () => {
  const licences = [
    'LICENSE',
    'LICENSE.md',
    'license.md',
    'THIRD-PARTY-NOTICES.md',
    'README.md',
    'node_modules/b/COPYING.md',
  ];
  const files = [...licences, 'index.js', 'index.js.map', 'index.d.ts', 'index.d.mts'];
  const folder = mkdtempSync(join(tmpdir(), 'toystore-image-'));
  const pathOf = (file: string): string => join(folder, 'node_modules/a', file);
  for (const path of files.map(pathOf)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, '');
  }
  const [, step] = /^RUN (npm ci --omit=dev.*)$/m.exec(dockerfile.replaceAll('\\\n', '')) ?? [];

  try {
    // The files are installed already, so a shell function takes the place of npm.
    execFileSync('sh', ['-c', `npm() { :; }; ${step}`], { cwd: folder });

    expect(files.filter((file) => existsSync(pathOf(file)))).toEqual([...licences, 'index.js']);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
