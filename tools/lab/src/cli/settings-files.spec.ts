import { beforeEach, describe, expect, it } from '@jest/globals';
import { documentedSettings } from '@toystore/service/testing';
import { writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { loadLabSettings, readMembersFile } from './settings-files.js';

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

  it('warns about a misspelled setting in the file or in the environment', () => {
    const { notices } = load('restock=off\nDATABASE_URL=postgres://db', { CURENCY: 'EUR', HOME: '/home/ada' });

    expect(notices).toEqual([
      expect.stringMatching(/^The variable CURENCY is ignored.* CURRENCY\?$/),
      expect.stringMatching(/^restock in .*\.env\.local is ignored.* RESTOCK\?$/),
    ]);
  });

  it('knows every documented setting, which must therefore be listed in misspelled-settings.ts', () => {
    const processes = ['Catalog', 'Order replica', 'Frontend'] as const;
    const names = [...new Set(processes.flatMap((kind) => documentedSettings(kind).map(({ variable }) => variable)))];
    const noticesFor = (variable: string): string[] => load('', { [variable]: 'x' }).notices;

    expect(names.flatMap(noticesFor)).toEqual([]);
    for (const name of names) expect(noticesFor(name.toLowerCase())).toEqual([expect.stringContaining(` ${name}?`)]);
  });

  it('throws an invalid-command error with exit code 2 for a malformed line', () => {
    expect(() => load('RESTOCK off')).toThrow(expect.objectContaining({ code: 'invalid-command', exitCode: 2 }));
  });
});

describe('readMembersFile, which reads the file that --env names', () => {
  it('warns about a misspelled setting', () => {
    const path = join(temporaryFolder(), 'store.env');
    writeFileSync(path, 'CATALOG_MEMBER=catalog-1\nMACHINE=1');
    const warnings: string[] = [];

    readMembersFile(path, (warning) => warnings.push(warning));

    expect(warnings).toEqual([
      expect.stringMatching(/^CATALOG_MEMBER in .*store\.env is ignored.* CATALOG_MEMBERS\?$/),
    ]);
  });
});
