import { StorageDamagedError } from '../../log-store/errors.js';
import { parseJsonFields } from '../../primitives/parse-json.js';

/** The complete state of a group, as far as one of its members has applied the log. */
export interface ExportedState {
  readonly group: string;
  /** The index of the last log entry that the state includes. */
  readonly index: number;
  /** A term that is at least as high as that of every leader that the group has had. */
  readonly term: number;
  /** The state, in the format of a snapshot. */
  readonly data: Uint8Array;
}

const lineFeed = 10;

/** Encodes an export as one line of JSON, followed by the bytes of the snapshot. */
export function encodeExport({ data, ...head }: ExportedState): Buffer {
  return Buffer.concat([Buffer.from(`${JSON.stringify({ format: 1, ...head })}\n`), data]);
}

/** @throws StorageDamagedError if the bytes are not an export, or are in the format of a later release. */
export function decodeExport(bytes: Uint8Array): ExportedState {
  const end = bytes.indexOf(lineFeed);
  const { format, ...head } = parseJsonFields(Buffer.from(bytes.subarray(0, Math.max(0, end))).toString('utf8'));
  if (format !== 1)
    throw new StorageDamagedError(
      'unknownFormat',
      'the exported state',
      0,
      'this release can only read exports in format 1',
      undefined,
      'Use the release that wrote the export, or a later one.',
    );
  return { ...(head as Omit<ExportedState, 'data'>), data: bytes.subarray(end + 1) };
}
