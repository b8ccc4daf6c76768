import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { readStaged } from './staged-file.js';

describe('the temporary copy of a streamed export', () => {
  it('can be read only by its owner [needs POSIX file modes]', async () => {
    const dataDir = temporaryFolder();
    const file = join(dataDir, 'stream');
    writeFileSync(file, 'a note', { mode: 0o644 });

    const mode = await readStaged({ file, dataDir }, (staged) => Promise.resolve(statSync(staged).mode & 0o777));

    expect(mode).toBe(0o600);
  });
});
