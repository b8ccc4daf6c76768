import { describe, expect, it } from '@jest/globals';

import { type FolderOps, openDataFolder } from './data-folder.js';

/** An in-memory file system in which one operation can be made to fail. */
class Folder implements FolderOps {
  readonly files = new Set<string>();

  constructor(private readonly failing?: { readonly operation: keyof FolderOps | 'write'; readonly code: string }) {}

  makeFolder(): Promise<void> {
    return this.try('makeFolder', () => undefined);
  }

  create(path: string): ReturnType<FolderOps['create']> {
    const write = (bytes: Uint8Array): Promise<number> => this.try('write', () => bytes.byteLength);
    return this.try('create', () => {
      this.files.add(path);
      return { write, close: () => Promise.resolve() };
    });
  }

  remove(path: string): Promise<void> {
    return this.try('remove', () => void this.files.delete(path));
  }

  private try<T>(operation: string, act: () => T): Promise<T> {
    if (this.failing?.operation !== operation) return Promise.resolve(act());
    return Promise.reject(Object.assign(new Error(`${this.failing.code}: refused`), { code: this.failing.code }));
  }
}

describe('openDataFolder', () => {
  it.each([
    ['makeFolder', 'EACCES', /\/data cannot be used: this user has no write permission\. Grant .* or set DATA_DIR/],
    ['makeFolder', 'EEXIST', /a part of the path is a file, not a folder\. Move that file away/],
    ['create', 'EROFS', /read-only\. Mount it read-write/],
    ['makeFolder', 'ENOENT', /it does not exist and cannot be created; its file system may be read-only/],
    ['write', 'ENOSPC', /no space left on its disk\. Free some space, then start the process again/],
    ['create', 'EIO', /EIO: refused\. Set DATA_DIR to another folder/],
  ] as const)(
    'throws an error with the cause and the fix when the operation %s fails with %s',
    async (operation, code, text) => {
      const folder = new Folder({ operation, code });

      await expect(openDataFolder('/data', folder)).rejects.toThrow(text);
      expect(folder.files.size).toBe(0);
    },
  );

  it('removes its test file after checking that the folder is writable', async () => {
    const folder = new Folder();

    await openDataFolder('/data', folder);

    expect(folder.files.size).toBe(0);
  });
});
