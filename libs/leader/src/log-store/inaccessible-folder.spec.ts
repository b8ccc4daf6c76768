import { describe, expect, it } from '@jest/globals';
import { DurableFences } from '../nest/fencing/durable-fences.js';
import { IdentityFile } from '../group/identity/identity-file.js';
import { FaultyFileOps } from './testing/faulty-file-ops.js';
import { SimulatedDisk } from '../../test/log-store/simulated-disk.js';
import { simulatedStore } from '../../test/log-store/simulated-store.js';

describe.each([
  ['belongs to another user', 'EACCES', 'chown -R'],
  ['is on a read-only file system', 'EROFS', 'mount it read-write'],
  ['is on a file system without hard links', 'ENOTSUP', 'ext4'],
])('a data directory that %s', (_, code, advice) => {
  const disk = new SimulatedDisk();
  const files = new FaultyFileOps(disk, () => ({ kind: 'fail', code }));

  it.each([
    ['log', () => simulatedStore(disk, { files }).open()],
    ['fences', () => DurableFences.open('/data', { files })],
    ['identity', () => new IdentityFile(files, '/data', 'main').read('a')],
  ])(
    'causes an error that names the directory and the fix, and states that nothing was changed, when the %s file is opened',
    async (__, open) => {
      const text = ['in [\\\\/]data', code, 'Nothing was changed.', advice].join('.*');

      await expect(open()).rejects.toThrow(new RegExp(text));
    },
  );
});

it('the error for a data directory that cannot be created advises checking for a read-only mount', async () => {
  const disk = new SimulatedDisk();
  const files = new FaultyFileOps(disk, () => ({ kind: 'fail', code: 'ENOENT' }));
  const store = simulatedStore(disk, { files });

  await expect(store.open()).rejects.toThrow(/in \/data.*Nothing was changed.*check that its disk is mounted/);
});
