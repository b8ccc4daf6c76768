import { beforeEach, describe, expect, it } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { loadLabSettings } from './settings-files.js';

describe('loadLabSettings, which reads .env.local', () => {
  let checkout: string;
  beforeEach(() => void (checkout = temporaryFolder()));

  function load(content: string, env: NodeJS.ProcessEnv = {}) {
    writeFileSync(join(checkout, '.env.local'), content);
    return { env, notices: loadLabSettings(env, pathToFileURL(checkout + sep)) };
  }

  it('resolves a path from the file against the repository root, and leaves a path from the shell unchanged', () => {
    const { env } = load('TOYS_CSV=my.csv\nENGINE_CA_FILE=other.pem', { ENGINE_CA_FILE: 'ca.pem' });

    expect(env).toEqual({ TOYS_CSV: join(checkout, 'my.csv'), ENGINE_CA_FILE: 'ca.pem' });
  });

  it('skips a per-process setting such as DATA_DIR with a notice, and an empty setting silently', () => {
    const { env, notices } = load('DATA_DIR=/srv/order-1\nPORT=\nRESTOCK=off');

    expect(env).toEqual({ RESTOCK: 'off' });
    expect(notices).toEqual([expect.stringMatching(/^DATA_DIR in .*\.env\.local is not used: .*--data-dir/)]);
  });

  it('throws an invalid-command error with exit code 2 for a malformed line', () => {
    expect(() => load('RESTOCK off')).toThrow(expect.objectContaining({ code: 'invalid-command', exitCode: 2 }));
  });
});
