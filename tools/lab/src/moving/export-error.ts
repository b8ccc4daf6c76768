import { LabError, messageOf } from '../lab-error.js';
import { standardStream } from './file-target.js';

export function streamError(path: string, cause: unknown): LabError {
  const target = path === standardStream ? 'standard output' : path;
  return new LabError(
    'not-exported',
    `The export to ${target} failed: ${messageOf(cause)}. Discard what was written there.`,
    { cause },
  );
}

export function exportError(why: string, cause?: unknown): LabError {
  return new LabError('not-exported', `The store was not exported, and no file was written: ${why}`, { cause });
}
