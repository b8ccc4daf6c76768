import { describe, expect, it } from '@jest/globals';
import type { OpenFileOptions, WritableFile } from './file-ops.js';
import { diskError } from './testing/faulty-file-ops.js';
import { SimulatedDisk } from '../../test/log-store/simulated-disk.js';
import { simulatedStore } from '../../test/log-store/simulated-store.js';

/** Like Windows, this disk does not let a rename replace a file that is open. */
class ExclusiveDisk extends SimulatedDisk {
  readonly openPaths = new Set<string>();
  failsToRename = false;

  override async open(path: string, openOptions?: OpenFileOptions): Promise<WritableFile> {
    const file = await super.open(path, openOptions);
    this.openPaths.add(path);
    const close = () => (this.openPaths.delete(path) ? file.close() : Promise.reject(diskError('EBADF', path)));
    return { ...file, close };
  }

  override async rename(path: string, newPath: string): Promise<void> {
    if (this.openPaths.has(newPath)) throw diskError('EPERM', newPath);
    if (this.failsToRename && newPath.endsWith('.wal')) throw diskError('EIO', newPath);
    await super.rename(path, newPath);
  }
}

describe('FileLogStore.identify (assigns an id to the log on disk)', () => {
  it('persists the new store id on a file system that cannot replace an open file', async () => {
    const disk = new ExclusiveDisk();
    const store = simulatedStore(disk);
    await store.open();

    const storeId = await store.identify();
    await store.close();

    expect(await simulatedStore(disk).open()).toMatchObject({ storeId });
  });

  it('rejects if the segment file cannot be replaced, and close() then leaves no file open', async () => {
    const disk = new ExclusiveDisk();
    const store = simulatedStore(disk);
    await store.open();
    disk.failsToRename = true;

    await expect(store.identify()).rejects.toThrow('EIO');
    await store.close();

    expect([...disk.openPaths]).toEqual([]);
  });
});
