import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { archiveCsv, writeFileAtomically } from './index.js';

describe('the file functions that release 0.9.0 exported', () => {
  it('write a CSV file and archive it', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'cluster-exports-'));
    try {
      await writeFileAtomically(join(folder, 'copy.csv'), 'rows');
      const message = await archiveCsv(join(folder, 'copy.csv'), 'is outdated');

      const names = await readdir(folder);
      expect(names).toEqual([expect.stringMatching(/^copy-.+\.csv$/)]);
      expect(await readFile(join(folder, ...names), 'utf8')).toBe('rows');
      expect(message).toContain('is outdated');
    } finally {
      await rm(folder, { recursive: true });
    }
  });
});
