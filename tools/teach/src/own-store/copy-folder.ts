import {
  chmodSync,
  constants,
  copyFileSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  symlinkSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { UsageError } from '@toystore/simulate/command-line/usage-error';

const bytesMax = 2e9;

/** Fills `copy` with a writable copy of a folder. A link into the folder leads into the copy, and others keep their target. */
export function copyFolder(folder: string, copy: string): void {
  const root = realpathSync(folder);
  const isInside = (path: string): boolean => join(path, '/').startsWith(join(root, '/'));
  const copyOf = (path: string): string => (isInside(path) ? join(copy, path.slice(root.length)) : path);
  let bytes = 0;
  const visit = (path: string): void => {
    const stats = lstatSync(path);
    if ((bytes += stats.size) > bytesMax) throw new Error(`it has more than ${bytesMax / 1e9} GB`);
    if (stats.isSymbolicLink()) symlinkSync(copyOf(resolve(dirname(path), readlinkSync(path))), copyOf(path));
    else if (stats.isFile()) {
      copyFileSync(path, copyOf(path), constants.COPYFILE_FICLONE);
      chmodSync(copyOf(path), stats.mode | constants.S_IWUSR);
    } else if (stats.isDirectory()) {
      mkdirSync(copyOf(path), { recursive: true });
      for (const name of readdirSync(path)) visit(join(path, name));
    }
  };
  try {
    if (isInside(realpathSync(copy))) throw new Error('it contains the temporary folder');
    visit(root);
  } catch (error) {
    throw new UsageError(
      `Cannot copy ${folder}: ${(error as Error).message}. It was not changed. Put the store and its file into a folder of their own.`,
    );
  }
}
