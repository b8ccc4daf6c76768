import type { Call } from './history.js';
import { keyMissing } from './register.js';

/** The operations that prove a read stale. */
export interface StaleRead {
  readonly read: Call;
  /** The write whose outdated value the stale read returned. Undefined if that read reported the key as missing. */
  readonly olderWrite: Call | undefined;
  readonly newerWrite: Call;
  /** The call that proves the newer value was visible before the stale read began: its write, or another read. */
  readonly witness: Call;
}

function writtenBy({ request }: Call): unknown {
  return request['value'] ?? request['to'];
}

/** Returns the value that a call read or wrote, or undefined if the call did not succeed. */
function shownBy(call: Call): unknown {
  const body = call.response?.body;
  if (body === undefined || body['type'] === 'error') return undefined;
  return body['type'] === 'read_ok' ? (body['value'] ?? undefined) : writtenBy(call);
}

/**
 * Proves that a read returned a value which had been replaced before the read began. The proof relies on each value
 * being written once per key. A write that overlaps the read, or the older write, proves nothing by itself.
 *
 * @returns undefined if the call is not such a read.
 */
export function explainStaleRead(read: Call, history: readonly Call[]): StaleRead | undefined {
  const body = read.response?.body;
  if (read.request['type'] !== 'read' || body === undefined) return undefined;
  if (body['type'] === 'error' && body['code'] !== keyMissing) return undefined;
  const calls = history.filter((call) => call !== read && call.request['key'] === read.request['key']);
  // A write is repeated only until it succeeds.
  const writeOf = (value: unknown): Call | undefined => calls.findLast((call) => writtenBy(call) === value);
  const endOf = (call: Call): number => call.response?.atMs ?? Infinity;

  const stale = shownBy(read);
  const olderWrite = stale === undefined ? undefined : writeOf(stale);
  if (stale !== undefined && olderWrite === undefined) return undefined;
  const storedByMs =
    stale === undefined ? -Infinity : Math.min(...calls.filter((call) => shownBy(call) === stale).map(endOf));
  const witnesses = calls
    .filter((call) => {
      const shown = shownBy(call);
      if (shown === undefined || shown === stale || endOf(call) >= read.sentMs) return false;
      const write = writeOf(shown);
      return write !== undefined && (call.sentMs > storedByMs || write.request['from'] === stale);
    })
    .sort((one, other) => endOf(one) - endOf(other));
  const witness = witnesses.findLast(({ request }) => request['type'] !== 'read') ?? witnesses.at(-1);
  const newerWrite = witness && writeOf(shownBy(witness));
  return witness && newerWrite && { read, olderWrite, newerWrite, witness };
}

/** Labels each operation that proves a read stale, for the explanation and its diagram. */
export function labelsOf({ read, olderWrite, newerWrite, witness }: StaleRead): ReadonlyMap<Call, string> {
  const labels = new Map<Call, string>();
  if (olderWrite !== undefined) labels.set(olderWrite, 'older write');
  return labels.set(witness, 'read of the newer write').set(newerWrite, 'newer write').set(read, 'stale read');
}

/** Explains the stale read in one self-contained sentence. */
export function describeStaleRead({ read, newerWrite, witness }: StaleRead): string {
  const stale = shownBy(read);
  const newer = writtenBy(newerWrite);
  const leadMs = read.sentMs - (witness.response?.atMs ?? 0);
  const proof =
    witness === newerWrite
      ? `${witness.node} had acknowledged the write of ${newer}`
      : `${witness.node} had returned the newer value ${newer}`;
  const result = stale === undefined ? 'found no value' : `returned ${stale}`;
  return `stale read of key ${read.request['key']}: ${read.node} ${result}, although ${proof} (${leadMs.toFixed(1)} ms before the read began)`;
}
