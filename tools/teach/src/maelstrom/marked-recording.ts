import type { RecordedEvent, Recording } from '@toystore/demo/recording';
import type { Call } from './history.js';
import { laneOf, packetOf, describePacket } from './packet.js';
import { labelsOf, type StaleRead } from './stale-read.js';

type Message = Extract<RecordedEvent, { kind: 'message' }>;

/** Highlights, in the sequence diagram, the stale read and the operations that prove it stale. */
export function markStaleRead(recording: Recording, stale: StaleRead): Recording {
  const events = [...recording.events];
  for (const [call, label] of labelsOf(stale)) {
    if (call === stale.olderWrite) continue;
    const { request, response } = call;
    const value = request['value'] ?? request['to'] ?? response?.body['value'] ?? 'no value';
    // Highlight the responses of the stale read and of the call that proves it stale (`witness`). If the newer write is
    // not that call, highlight its request, because its response may be late or missing.
    const message = call === stale.read || call === stale.witness ? responseOf(call) : requestOf(call);
    const marked = { ...message, mark: `${label}: ${value}` };
    const offset = events.findIndex((event) => isSame(event, message));
    if (offset >= 0) events[offset] = marked;
    // Insert the message if it is missing, which happens because the recorder drops the early messages of a long run.
    else
      events.splice(
        events.findIndex(({ atMs }) => atMs >= message.atMs),
        0,
        marked,
      );
  }
  return { ...recording, events };
}

function requestOf({ client, node, request, msgId, sentMs }: Call): Message {
  const description = describePacket(packetOf({ from: client, to: node }, { ...request, msg_id: msgId }));
  return { kind: 'message', atMs: sentMs, heardMs: sentMs, from: laneOf(client), to: node, ...description };
}

function responseOf(call: Call): Message {
  if (call.response === undefined) return requestOf(call);
  const { from, body, atMs } = call.response;
  const description = describePacket(packetOf({ from, to: call.client }, body));
  return { kind: 'message', atMs, heardMs: atMs, from, to: laneOf(call.client), ...description };
}

function isSame(event: RecordedEvent, { atMs, from, text }: Message): boolean {
  return event.kind === 'message' && event.atMs === atMs && event.from === from && event.text === text;
}
