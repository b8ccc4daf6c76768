// Packs a built checkout as the previous release for the upgrade tests, without the files that no process loads:
// `node apps/store-e2e/src/earlier-release/pack.mjs 13 [checkout]` writes `fixtures/release-13.tar.gz`.
// The default is this checkout.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath, URL } from 'node:url';
import { minifySync } from '@swc/core';

const checkout = process.argv[3] ?? fileURLToPath(new URL('../../../..', import.meta.url));
const archive = fileURLToPath(new URL(`../../fixtures/release-${process.argv[2]}.tar.gz`, import.meta.url));
const packages = {
  apps: ['catalog', 'frontend', 'order'],
  'node_modules/@quorumkit': ['cache', 'leader', 'raft'],
  'node_modules/@toystore': ['cluster', 'contracts', 'demo', 'domain', 'service', 'toy-list'],
};
// `@quorumkit/leader/internal` exports a class from `log-store/testing`, so every process loads that folder.
const forTests = /^dist\/(?:cjs|spec|trials)\/|(?<!log-store)\/testing\//;
const isLoaded = (file) => /^dist\/.*\.js$|^src\/.*\.(?:html|css|svg)$/.test(file) && !forTests.test(file);

const folder = mkdtempSync(join(tmpdir(), 'release-'));
for (const [group, names] of Object.entries(packages)) {
  for (const name of names) {
    const source = join(checkout, group, name);
    const { version, type, exports } = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'));
    write(join(folder, group, name, 'package.json'), JSON.stringify({ version, type, exports }));
    for (const file of readdirSync(source, { recursive: true }).filter(isLoaded))
      write(join(folder, group, name, file), withoutComments(join(source, file)));
  }
}
// These options make the archive reproducible.
const reproducibleTarOptions = ['--sort=name', '--mtime=@0', '--owner=0', '--group=0', '--numeric-owner'];
const tar = execFileSync('tar', [...reproducibleTarOptions, '-C', folder, '-c', '.'], { maxBuffer: 1e9 });
writeFileSync(archive, execFileSync('gzip', ['-9n'], { input: tar, maxBuffer: 1e9 }));
rmSync(folder, { recursive: true });

function write(file, text) {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

function withoutComments(file) {
  const text = readFileSync(file, 'utf8');
  if (!file.endsWith('.js')) return text;
  return minifySync(text, { module: true, compress: false, mangle: false, format: { comments: false } }).code;
}
