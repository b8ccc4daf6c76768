import { isDeepStrictEqual } from 'node:util';
import type { Model } from '@quorumkit/raft/testing';
import type { Body } from './packet.js';

/** The error codes of Maelstrom's protocol that reveal the state of a key. */
export const keyMissing = 20;
export const preconditionFailed = 22;
export const notSupported = 10;
/** The Maelstrom error codes, apart from 20 and 22, that guarantee that the request had no effect. */
export const rejectionCodes: readonly unknown[] = [1, 10, 11, 12, 14, 21, 30];

/**
 * Applies a Maelstrom key-value request (read, write or compare-and-set) to one key.
 *
 * @param value - The key's current value, or undefined if the key does not exist.
 */
export function applyRequest(value: unknown, request: Body): { readonly next: unknown; readonly answer: Body } {
  const error = (code: number, text: string) => ({ next: value, answer: { type: 'error', code, text } });
  const { type } = request;
  if (type === 'write') return { next: request['value'] ?? null, answer: { type: 'write_ok' } };
  if (type !== 'read' && type !== 'cas') return error(notSupported, 'only read, write and cas are supported');
  const creates = type === 'cas' && request['create_if_not_exists'] === true;
  if (value === undefined && !creates) return error(keyMissing, 'no such key');
  if (type === 'read') return { next: value, answer: { type: 'read_ok', value } };
  if (value !== undefined && !isDeepStrictEqual(value, request['from'] ?? null))
    return error(preconditionFailed, 'the key has another value');
  return { next: request['to'] ?? null, answer: { type: 'cas_ok' } };
}

/**
 * The linearizability model of one key. For a missing key, a read may fail or return null, and a `cas` may fail with
 * either error code, 20 or 22.
 */
export const register: Model<unknown, Body, Body> = {
  init: undefined,
  step(value, { input, output }) {
    const { next, answer: response } = applyRequest(value, input);
    const field = input['type'] === 'read' ? 'value' : 'type';
    return { next, ok: output === undefined || (output[field] ?? null) === (response[field] ?? null) };
  },
  identity: String,
};
