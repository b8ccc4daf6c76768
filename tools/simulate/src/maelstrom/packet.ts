import type { MessageWords } from '../recording/recorder.js';

export interface Body {
  readonly [field: string]: unknown;
}

/** A message of Maelstrom's protocol on its way. */
export interface Packet {
  /** Who wrote it. A node that forwards a client's request may leave the client in `src`. */
  readonly from: string;
  readonly to: string;
  readonly src: string;
  readonly body: Body;
  /** Passed on as it was written: parsing rounds 64-bit numbers. */
  readonly line: string;
}

export function packetOf({ from, to }: { readonly from: string; readonly to: string }, body: Body): Packet {
  return { from, to, src: from, body, line: JSON.stringify({ src: from, dest: to, body }) };
}

/** @returns undefined for a line that is no message. */
export function parsePacket(from: string, line: string): Packet | undefined {
  try {
    const { src, dest, body } = JSON.parse(line) as Body;
    const isMessage = typeof src === 'string' && typeof dest === 'string' && typeof body === 'object' && body !== null;
    return isMessage ? { from, to: dest, src, body: body as Body, line } : undefined;
  } catch {
    return undefined;
  }
}

/** For the picture. Bodies between nodes are free, so the topic is guessed from the names that Rafts tend to use. */
export function packetWords({ body }: Packet): MessageWords {
  const { type, msg_id: _id, in_reply_to: request, ...fields } = body;
  const name = typeof type === 'string' ? type : 'message';
  const values = Object.entries(fields).map(([field, value]) =>
    Array.isArray(value) ? `${value.length} ${field}` : `${field} ${JSON.stringify(value)}`,
  );
  const isEmpty = Array.isArray(fields['entries']) && fields['entries'].length === 0;
  const topic = /vote/i.test(name)
    ? 'vote'
    : isEmpty || /heartbeat/i.test(name)
      ? 'heartbeat'
      : /append/i.test(name)
        ? 'entries'
        : 'other';
  const isAnswer = request !== undefined || /(_ok|_res|response|reply)$/i.test(name);
  return { topic, isAnswer, text: `${name} ${values.join(', ')}`.trim().slice(0, 160) };
}
