import type { MessageDescription } from '@toystore/simulate/recording/recorder';

export interface Body {
  readonly [field: string]: unknown;
}

/** A Maelstrom message in transit. */
export interface Packet {
  /** The process that wrote the message. A node that forwards a client's request may leave the client in `src`. */
  readonly from: string;
  readonly to: string;
  readonly src: string;
  readonly body: Body;
  /** The message's original JSON line. It is forwarded verbatim, because parsing would round 64-bit numbers. */
  readonly line: string;
}

export function packetOf({ from, to }: { readonly from: string; readonly to: string }, body: Body): Packet {
  return { from, to, src: from, body, line: JSON.stringify({ src: from, dest: to, body }) };
}

export function isClient(name: string): boolean {
  return /^c\d+$/.test(name);
}

/** All clients share one lane, because a lane for each would crowd the nodes out of the diagram. */
export const clientLane = 'clients';

export function laneOf(name: string): string {
  return isClient(name) ? clientLane : name;
}

/** @returns the packet, or the reason why the line is not a message. */
export function parsePacket(from: string, line: string): Packet | { readonly problem: string } {
  let parsed: unknown;
  try {
    parsed = JSON.parse(line);
  } catch (error) {
    return { problem: syntaxProblem(line, (error as SyntaxError).message) };
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) {
    return { problem: 'The line is valid JSON, but not an object.' };
  }
  const { src, dest, body } = parsed as Body;
  const wrong = (field: string, value: unknown, expected: string): { readonly problem: string } => ({
    problem: `"${field}" must be ${expected}, but is ${JSON.stringify(value)?.slice(0, 60) ?? 'missing'}.`,
  });
  if (typeof src !== 'string') return wrong('src', src, 'a string');
  if (typeof dest !== 'string') return wrong('dest', dest, 'a string');
  if (typeof body !== 'object' || body === null) return wrong('body', body, 'an object');
  return { from, to: dest, src, body: body as Body, line };
}

function syntaxProblem(line: string, reason: string): string {
  const lines = [`The JSON parser reports: ${reason}`];
  const position = Number(/at position (\d+)/.exec(reason)?.[1]);
  if (Number.isInteger(position)) {
    const before = line.slice(Math.max(0, position - 40), position);
    lines.push(`  ${before}${line.slice(position, position + 40)}`, `  ${' '.repeat(before.length)}^`);
    if (/\}\s*$/.test(before) && line[position] === '{') {
      lines.push('Two messages seem to share a line. Write each message and its newline in one call, under a lock.');
    }
  }
  return lines.join('\n');
}

/** Messages between nodes have no fixed format, so a response may be recognizable only by its type name. */
export function isResponse({ type, in_reply_to: request }: Body): boolean {
  if (request !== undefined && request !== null) return true;
  return typeof type === 'string' && /(_ok|_res|resp|response|reply|result|[_-]ack)$/i.test(type);
}

/**
 * Describes a message for the diagram. Messages between nodes have no fixed format, so the topic is guessed from common
 * Raft names.
 */
export function describePacket({ from, to, body }: Packet): MessageDescription {
  const { type, msg_id: _id, in_reply_to: _request, ...fields } = body;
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
  const text = `${name} ${values.join(', ')}`.trim().slice(0, 160);
  // All clients share one lane of the diagram, so the message's label names the client.
  const client = [from, to].find(isClient);
  return { topic, isAnswer: isResponse(body), text: client === undefined ? text : `${text} (${client})` };
}
