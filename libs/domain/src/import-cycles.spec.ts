import { readdirSync, readFileSync } from 'node:fs';
import { join, posix, sep } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import ts from 'typescript';

type Sources = ReadonlyMap<string, string>;

function sourcesOf(library: string): Sources {
  const folder = join(import.meta.dirname, '../..', library, 'src');
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  return new Map(files.map((file) => [file.replaceAll(sep, '/'), readFileSync(join(folder, file), 'utf8')]));
}

function cyclesIn(sources: Sources): string[] {
  const cycles: string[] = [];
  const visited = new Set<string>();
  function visit(file: string, importers: readonly string[]): void {
    if (importers.includes(file)) cycles.push([...importers.slice(importers.indexOf(file)), file].join(' → '));
    if (visited.has(file)) return;
    visited.add(file);
    for (const { fileName } of ts.preProcessFile(sources.get(file) ?? '').importedFiles) {
      if (!fileName.startsWith('.')) continue;
      visit(posix.join(posix.dirname(file), fileName.replace(/\.js$/, '.ts')), [...importers, file]);
    }
  }
  for (const file of sources.keys()) visit(file, []);
  return cycles;
}

// The lint layers order only the folders of a library. This test also covers the files within a folder.
describe('import cycles', () => {
  it.each(['domain', 'contracts'])('do not exist in libs/%s', (library) => {
    const sources = sourcesOf(library);

    expect(sources.size).toBeGreaterThan(0);
    expect(cyclesIn(sources)).toEqual([]);
  });

  it.each([
    "import { a } from '../a.js';",
    "import type { A } from '../a.js';",
    "export type { A } from '../a.js';",
    "type B = import('../a.js').A;",
  ])('are found if they end with %s', (code) => {
    const sources = new Map(Object.entries({ 'a.ts': "import './folder/b.js';", 'folder/b.ts': code }));

    expect(cyclesIn(sources)).toEqual(['a.ts → folder/b.ts → a.ts']);
  });
});
