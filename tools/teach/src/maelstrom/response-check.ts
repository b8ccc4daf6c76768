import type { Body } from './packet.js';

const envelopeFields = ['type', 'msg_id', 'in_reply_to'];

/** Returns a warning if a response has the expected type but otherwise deviates from the protocol. */
export function deviationOf(body: Body): string | undefined {
  if (body['type'] === 'error') {
    return Number.isInteger(body['code'])
      ? undefined
      : 'An error has no integer code. It counts as indefinite: the operation may still take effect.';
  }
  const isRead = body['type'] === 'read_ok';
  if (isRead && !('value' in body)) return 'A read_ok has no value. It counts as a read of a missing key.';
  const isKnown = (field: string): boolean => envelopeFields.includes(field) || (isRead && field === 'value');
  return Object.keys(body).every(isKnown)
    ? undefined
    : 'A response has fields that the workload does not define. They are ignored here, but Maelstrom rejects them.';
}

export const unknownRequest = 'A message to a client was skipped: its in_reply_to is not a msg_id of that client.';
export const secondResponse = 'A second response to one request was skipped.';
