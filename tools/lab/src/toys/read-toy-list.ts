import { readFileSync, statSync } from 'node:fs';
import { toyListBytesMax } from '@toystore/contracts';
import { isInImage } from '../installation/image.js';
import { LabError, messageOf } from '../lab-error.js';
import { standardStream } from '../moving/file-target.js';

/** Reads the bytes of a toy list from a file, or from standard input for `-`. The catalog decodes them. */
export async function readToyList(
  path: string,
  openInput = (): AsyncIterable<Buffer> => process.stdin,
): Promise<Buffer> {
  try {
    return path === standardStream ? await readStandardInput(openInput()) : readListFile(path);
  } catch (cause) {
    if (cause instanceof LabError) throw cause;
    throw new LabError('invalid-command', `The toy list cannot be read: ${messageOf(cause)}`, { cause });
  }
}

function readListFile(path: string): Buffer {
  const { size } = statSync(path);
  if (size > toyListBytesMax) throw tooLarge(`${path} has ${size} bytes`);
  return readFileSync(path);
}

/** Stops reading at the size limit, because the input may be endless. */
async function readStandardInput(input: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of input) {
    size += chunk.length;
    if (size > toyListBytesMax) throw tooLarge('Standard input has too many bytes');
    chunks.push(chunk);
  }
  if (size > 0) return Buffer.concat(chunks);
  const advice = isInImage() ? ' docker exec and kubectl exec pass it on only with -i.' : '';
  throw new LabError('invalid-command', `Standard input is empty. Nothing was changed.${advice}`);
}

function tooLarge(finding: string): LabError {
  return new LabError(
    'invalid-command',
    `${finding}; a toy list may have at most ${toyListBytesMax}. Nothing was changed.`,
  );
}
