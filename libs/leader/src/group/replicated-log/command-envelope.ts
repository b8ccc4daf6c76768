import type { Entry } from '@quorumkit/raft';
import { entryMemory } from '../../primitives/entry-memory.js';
import type { TimeStamp } from './log-time.js';

/**
 * The decoded `data` of a command entry. The binary formats are:
 *
 * ```text
 * version=3 keyLength wallMs:8(double) term:8(double) leadingMs:8(double) needs:4 key… command…(JSON, to the end)
 * version=2 keyLength wallMs:8(double) term:8(double) leadingMs:8(double) key… command…
 * version=1 keyLength wallMs:8(double) key… command…                          (read, no longer written)
 * ```
 *
 * The time stamp and the key are stored with the command, so that every replica applies it at the same log time and
 * under the same key.
 *
 * Version 3 is written only for a command that sets `needs`.
 */
export interface CommandEnvelope {
  /** When the command was proposed. An entry in format version 1 contains only the wall clock time. */
  readonly stamp: TimeStamp | { readonly wallMs: number };
  readonly key: string | undefined;
  readonly command: unknown;
  /** The lowest command version (`StateMachine.commands`) that can apply this command. 0 means any version. */
  readonly needs: number;
}

const headerBytes = { 1: 10, 2: 26, 3: 30 } as const;

/** Encodes a command entry. The command arrives as JSON, because it is serialized only once, when it is proposed. */
export function encodeCommand(envelope: {
  readonly stamp: TimeStamp;
  readonly key: string | undefined;
  readonly commandJson: string;
  readonly needs?: number | undefined;
}): Buffer {
  const { stamp, key = '', commandJson, needs = 0 } = envelope;
  const version = needs === 0 ? 2 : 3;
  const keyStart = headerBytes[version];
  const bytes = entryMemory(keyStart + key.length + Buffer.byteLength(commandJson));
  bytes[0] = version;
  bytes[1] = key.length;
  bytes.writeDoubleBE(stamp.wallMs, 2);
  bytes.writeDoubleBE(stamp.term, 10);
  bytes.writeDoubleBE(stamp.leadingMs, 18);
  if (version === 3) bytes.writeUInt32BE(needs, 26);
  bytes.write(key, keyStart, 'latin1');
  bytes.write(commandJson, keyStart + key.length, 'utf8');
  return bytes;
}

/**
 * Decodes a command entry. Throws if the format is unknown to this release, because a replica that cannot read the log
 * must not guess its contents.
 */
export function decodeCommand(data: Uint8Array): CommandEnvelope {
  const bytes = Buffer.isBuffer(data) ? data : Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  const version = bytes[0] ?? 0;
  const keyStart = (headerBytes as Readonly<Record<number, number>>)[version];
  if (keyStart === undefined || bytes.length < keyStart) {
    throw new RangeError(
      `a log entry in format ${bytes[0]} with ${bytes.length} bytes cannot be read: this release supports only ` +
        'formats 1 to 3. Nothing was changed. If the other members run a later release, install it here as well.',
    );
  }
  const commandStart = keyStart + (bytes[1] as number);
  const wallMs = bytes.readDoubleBE(2);
  return {
    stamp: version === 1 ? { wallMs } : { wallMs, term: bytes.readDoubleBE(10), leadingMs: bytes.readDoubleBE(18) },
    key: commandStart === keyStart ? undefined : bytes.toString('latin1', keyStart, commandStart),
    command: JSON.parse(bytes.toString('utf8', commandStart)) as unknown,
    needs: version === 3 ? bytes.readUInt32BE(26) : 0,
  };
}

/** Encodes the data of a `noop` entry that only records the time, which 0.11.0 ignores. */
export function encodeTick(stamp: TimeStamp): Buffer {
  return encodeCommand({ stamp, key: undefined, commandJson: '0' });
}

/** Returns the time stamp of an entry from `encodeTick`. The data of other `noop` entries is JSON. */
export function tickIn({ kind, data }: Entry): CommandEnvelope['stamp'] | undefined {
  return kind === 'noop' && data[0] === 2 ? decodeCommand(data).stamp : undefined;
}

/** Checks that the key consists of 1–255 visible ASCII characters. */
export function isIdempotencyKey(key: string): boolean {
  return /^[!-~]{1,255}$/.test(key);
}
