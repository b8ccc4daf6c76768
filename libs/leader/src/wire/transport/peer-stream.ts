import { createHash } from 'node:crypto';
import type { Socket } from 'node:net';
import type { CallAuthenticator, CallHeaders } from '../signing/call-authenticator.js';
import { groupHeader } from '../group-id/introduction.js';
import type { StreamParties } from '../stream/handshake.js';
import type { HostedCall, StreamService } from '../stream/hosted-stream.js';
import { MalformedMessageError } from './byte-frame.js';
import { type HttpPeerTransport, WrongPeerError } from './http-peer-transport.js';
import { bootHeader } from './peer-processes.js';

/**
 * The sender's identity, which accompanies each message on a stream. Plain HTTP calls carry the same values in headers.
 */
export interface Sender {
  readonly bootId: string;
  /** The `x-leader-group` value (the sender's group id and URL), or undefined if the group does not use ids. */
  readonly group: string | undefined;
}

const parties = (group: string): Pick<StreamParties, 'purpose'> => ({ purpose: `peers of ${group}` });

export function peerStreamPath(group: string): string {
  return `/raft/${group}/stream`;
}

export function peerStreamParties(group: string, caller: string, host: string): StreamParties {
  return { ...parties(group), caller, host };
}

/** Returns the secret that authenticates a group's streams, or undefined if the authenticator has no `deriveKey`. */
export function peerStreamSecret(auth: CallAuthenticator | 'none', group: string): Uint8Array | undefined {
  const { purpose } = parties(group);
  // With `auth: 'none'`, every caller is trusted, so the key need not be secret. The frames' MACs are still checked.
  return auth === 'none' ? createHash('sha256').update(purpose).digest() : auth.deriveKey?.(purpose);
}

export function writeSender({ bootId, group = '' }: Sender): string {
  return `${bootId} ${group}`;
}

function readSender(head: string): Sender {
  const end = head.indexOf(' ');
  return { bootId: head.slice(0, end), group: head.slice(end + 1) || undefined };
}

/** Parses the head of a response frame into the status and headers that a plain HTTP call would have received. */
export function readResponseHead(head: string): { readonly status: number; readonly headers: CallHeaders } {
  const { bootId, group } = readSender(head.slice(4));
  return { status: Number(head.slice(0, 3)), headers: { [bootHeader]: bootId, [groupHeader]: group } };
}

export interface PeerStreamHost {
  readonly group: string;
  readonly self: string;
  readonly secret: Uint8Array;
  /** Returns the member's transport, or undefined before the member has started. */
  transport(): HttpPeerTransport | undefined;
  speaker(): Sender;
  failed(error: unknown): void;
}

/**
 * Creates the service that receives other members' messages from streams. `PeerMessagesController` does the same for
 * plain HTTP calls.
 */
export function peerStreamService({
  group,
  self,
  secret,
  transport,
  speaker: sender,
  failed,
}: PeerStreamHost): StreamService {
  const serve = async ({ caller, connection, head, body }: HostedCall): Promise<[number, (Buffer | undefined)?]> => {
    try {
      const { bootId, group: theirs } = readSender(head);
      const response = await transport()?.receive(body, connection as Socket, bootId, theirs, caller);
      return response === undefined ? [204] : [200, response];
    } catch (error) {
      if (error instanceof MalformedMessageError) return [400, Buffer.from(error.message)];
      if (error instanceof WrongPeerError) return [403, Buffer.from(error.message)];
      failed(error);
      return [500];
    }
  };
  return {
    ...parties(group),
    host: self,
    secret,
    serve: (call) => {
      void serve(call).then(([status, response]) => call.answer(`${status} ${writeSender(sender())}`, response));
    },
  };
}
