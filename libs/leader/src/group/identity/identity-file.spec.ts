import { readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { FolderOfOtherMemberError } from '../../log-store/errors.js';
import { nodeFileOps } from '../../log-store/node-file-ops.js';
import { IdentityFile } from './identity-file.js';
import { temporaryFolder } from '../../../test/after-test.js';

describe('the identity file of a data directory', () => {
  let folder: string;
  let file: IdentityFile;

  beforeEach(async () => {
    folder = await temporaryFolder('identity-');
    file = new IdentityFile(nodeFileOps, folder, 'orders');
  });

  it('does not exist in a new directory, or in a directory written by a release without group ids', async () => {
    expect(await file.read('n1')).toBeUndefined();
    expect(await new IdentityFile(nodeFileOps, join(folder, 'missing'), 'orders').read('n1')).toBeUndefined();
  });

  it('contains the content of the last write after concurrent writes', async () => {
    await Promise.all([file.write({ member: 'n1' }), file.write({ member: 'n1', groupId: 'a' })]);

    expect(await file.read('n1')).toEqual({ member: 'n1', groupId: 'a' });
    expect(await readdir(folder)).toEqual(['orders.identity']);
  });

  it('rejects another member’s directory, names its owner, and changes nothing', async () => {
    await file.write({ member: 'n2', groupId: 'a' });
    const before = await readFile(join(folder, 'orders.identity'));

    const read = file.read('n3');

    await expect(read).rejects.toThrow(FolderOfOtherMemberError);
    await expect(read).rejects.toThrow(`${folder} belongs to member n2 of group orders, but this process is n3.`);
    expect(await readFile(join(folder, 'orders.identity'))).toEqual(before);
  });

  it('is treated as missing if it is invalid, because the log also contains the group id', async () => {
    for (const text of ['', '{"member":', '[]', '{"groupId":"a"}']) {
      await writeFile(join(folder, 'orders.identity'), text);
      expect(await file.read('n1')).toBeUndefined();
    }
  });
});
