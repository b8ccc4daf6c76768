import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { firstImportFile } from '@toystore/contracts';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { watchFirstImport } from './first-import.js';

it('watchFirstImport returns the toy import report of any catalog replica, but ignores a report that was written before watching began', () => {
  const dataDir = temporaryFolder();
  const report = { usable: true, text: 'Read 1 toy.' };

  const atFirstStart = watchFirstImport(dataDir);
  for (const name of ['catalog', 'catalog-2']) mkdirSync(join(dataDir, name));
  writeFileSync(join(dataDir, 'catalog-2', firstImportFile), JSON.stringify(report));
  const reports = [atFirstStart(), watchFirstImport(dataDir)()];

  expect(reports).toEqual([report, undefined]);
});
