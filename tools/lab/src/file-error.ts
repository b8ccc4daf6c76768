import { ClusterSecretError } from '@toystore/service';
import { withVolumeAdvice } from '@toystore/service/launch';
import { LabError, messageOf } from './lab-error.js';

const reasons: Readonly<Record<string, string>> = {
  EEXIST: 'a file with that name already exists',
  ENOTDIR: 'a part of the path is a file, not a folder',
  EACCES: 'permission was denied',
  EPERM: 'permission was denied',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
  EDQUOT: 'this user’s disk quota is exceeded',
};

/**
 * Converts an expected file system error to a `LabError` with a message for the user. Other errors are returned
 * unchanged.
 */
export function asFileError(error: unknown): unknown {
  if (error instanceof ClusterSecretError) return fileError(messageOf(error).replace(/\.?$/, '.'), error);
  const { code = '', path } = error as NodeJS.ErrnoException;
  const reason = reasons[code];
  return reason === undefined || path === undefined
    ? error
    : fileError(withVolumeAdvice(`${path} cannot be created or written: ${reason}.`, error), error);
}

function fileError(what: string, cause: unknown): LabError {
  return new LabError(
    'data-folder',
    `${what} No store is running there. Fix the problem, or choose another folder with --data-dir.`,
    {
      cause,
    },
  );
}
