import type { Socket } from 'node:net';
import type { Envelope, Message, ReplicaId } from '@quorumkit/raft';
import type { RequestMessage } from '@quorumkit/raft/internal';
import type { CallAuthenticator } from '../signing/call-authenticator.js';
import type { MemberOptions } from '../../primitives/member.js';
import { splitMemberUrl } from '../../primitives/member-rules.js';
import { signatureAfterRejection, signatureOf } from '../signing/signature.js';
import type { PeerIdentities } from '../group-id/peer-identities.js';
import { groupHeader } from '../group-id/introduction.js';
import type { Clock } from '../../primitives/clock.js';
import { AwaitedReplies } from './awaited-replies.js';
import { type MemberRejections, summarizeBody } from './member-rejections.js';
import { decodeEnvelope, encodeEnvelope } from './message-codec.js';
import { bootHeader, PeerProcesses, type SecondProcess } from './peer-processes.js';
import { peerStreamParties, peerStreamPath, writeSender } from './peer-stream.js';
import type { PeerReceiver, PeerTransport } from './peer-transport.js';
import { PeerChannel } from './peer-channel.js';
import { probeProcess } from './process-probe.js';

export interface HttpPeerTransportOptions {
  readonly group: string;
  readonly self: string;
  readonly members: readonly MemberOptions[];
  readonly auth: CallAuthenticator | 'none';
  /**
   * The secret that authenticates streams to the other members. If omitted, each message is a separate HTTP request.
   */
  readonly streamSecret?: Uint8Array | undefined;
  readonly clock: Clock;
  /** Identifies this process. It changes with each start. */
  readonly bootId: string;
  /** Called when two processes send messages under the same member id. */
  readonly onSecondProcess?: (found: SecondProcess) => void;
  /** Detects peers that belong to another group. If omitted, every peer is assumed to belong to this group. */
  readonly peerIdentities?: PeerIdentities;
  /** Tracks and reports unexpected HTTP responses from peers, such as those caused by a wrong member URL. */
  readonly refusals?: MemberRejections;
  /** The shortest timeout in ms of a control message, such as a heartbeat or a vote request. The default is 1000. */
  readonly controlTimeoutMs?: number;
}

/** A message has an unexpected sender or receiver. The message had no effect, and the response has HTTP status 403. */
export class WrongPeerError extends Error {
  override readonly name = 'WrongPeerError';
  readonly code = 'WRONG_PEER';
  readonly definite = true;
}

interface Peer {
  readonly id: ReplicaId;
  readonly url: string;
  /** The path of the peer's message route, as its server sees it. */
  readonly path: string;
  /** Control messages have their own connection, so that a large append never delays a heartbeat. */
  readonly control: PeerChannel;
  readonly data: PeerChannel;
  readonly awaited: AwaitedReplies;
  /** The latest heartbeat that is waiting to be sent because too many control messages are in flight. */
  parked: Envelope | undefined;
  heartbeatSentAt: number;
  probing: Promise<void> | undefined;
  readonly watched: WeakSet<Socket>;
}

/**
 * Beyond this many control messages in flight, heartbeats are sent at least `heartbeatSpacingMs` apart. If they waited
 * for responses instead, a follower behind a slow link would see gaps of a whole round trip, and start an election.
 */
const heartbeatsInFlightMax = 2;
const heartbeatSpacingMs = 50;
const unknownPeersMax = 32;
const responseBytesMax = 64 * 1024;
/** The maximum number of appends and snapshot chunks in flight to one peer. */
const inFlightMax = 4;
/** The same limit for control messages. Heartbeats leave two of them to votes and leadership transfers. */
const controlInFlightMax = 18;
/** The timeout of an append or a snapshot chunk. It is long because a follower responds only after its fsync. */
const dataTimeoutMs = 5000;

/**
 * Sends Raft messages as `POST /raft/:group/messages` over keep-alive connections. The response to a request message is
 * the body of the HTTP response. If both sides support streams, the same messages use a stream instead (an upgraded
 * `GET /raft/:group/stream`). The application's HTTP server passes incoming calls to `receive`.
 *
 * When a connection from or to a peer breaks, the transport probes that peer's port. If the probe is refused, the
 * peer's process has ended. This is how a killed leader is detected within milliseconds.
 */
export class HttpPeerTransport implements PeerTransport {
  private readonly peers: Map<string, Peer>;
  /**
   * Callers that this replica does not know as members. They may still be members, because this replica's log may lack
   * recent membership changes.
   */
  private readonly unknownPeers = new Map<string, AwaitedReplies>();
  private readonly path: string;
  private readonly processes: PeerProcesses;
  private receiver: PeerReceiver | undefined;
  private closed = false;

  constructor(private readonly options: HttpPeerTransportOptions) {
    this.path = `/raft/${options.group}/messages`;
    this.processes = new PeerProcesses(() => options.clock.now());
    this.peers = new Map(
      options.members.filter(({ id }) => id !== options.self).map((member) => [member.id, this.newPeer(member)]),
    );
  }

  open(receiver: PeerReceiver): void {
    this.receiver = receiver;
  }

  /**
   * Updates the addresses of the members. A member that has been removed remains reachable, because it must be notified
   * of its removal.
   */
  reach(members: readonly { readonly id: string; readonly url: string }[]): void {
    for (const { id, url } of members) {
      const known = this.peers.get(id);
      if (id === this.options.self || url === '' || known?.url === url || this.closed) continue;
      this.peers.set(id, this.newPeer({ id, url }));
      if (known === undefined) continue;
      known.awaited.resolveAllEmpty();
      void Promise.all([known.control.close(), known.data.close()]);
    }
  }

  send(envelope: Envelope): void {
    const peer = this.peers.get(envelope.to);
    const { message } = envelope;
    if (this.closed) this.drop(envelope, 'the transport is closed');
    else if (!isRequest(message)) this.sendResponse(envelope, message.requestId);
    else if (peer === undefined) this.drop(envelope, 'it is not a member of the group');
    else this.sendRequest(peer, envelope, message);
  }

  /** The round-trip time of control messages to each peer that responds, in whole ms. */
  roundTripsMs(): Record<string, number> {
    const times: Record<string, number> = {};
    for (const [id, { control }] of this.peers)
      if (control.roundTripMs !== undefined) times[id] = Math.round(control.roundTripMs);
    return times;
  }

  ignore(from: ReplicaId, requestId: number): void {
    this.response(from, requestId, undefined);
  }

  /**
   * Handles the body of one incoming call. Resolves with the body of the response, or with undefined if there is none.
   *
   * @param boot - The call's `x-leader-boot` header.
   * @param group - The call's `x-leader-group` header.
   * @param caller - The authenticated id of the member at the other end of the connection, or undefined if the
   * connection does not identify a single member.
   * @throws MalformedMessageError if the body is not a valid message.
   * @throws WrongPeerError if the message has an unexpected sender or receiver.
   */
  async receive(
    body: Buffer,
    socket: Socket | undefined,
    boot?: unknown,
    group?: unknown,
    caller?: string,
  ): Promise<Buffer | undefined> {
    const { from, to, message } = decodeEnvelope(body);
    const peer = this.peers.get(from);
    if (caller !== undefined && from !== caller)
      throw new WrongPeerError(`The message claims to be from ${JSON.stringify(from)}, but was sent by ${caller}.`);
    if (from === this.options.self)
      throw new WrongPeerError(
        `The message claims to be from ${JSON.stringify(from)}, which is this replica. Do two processes have the same nodeId?`,
      );
    if (to !== this.options.self)
      throw new WrongPeerError(
        `The message is for ${JSON.stringify(to)}, but this is ${this.options.self}. Check the URLs of the members.`,
      );
    if (!isRequest(message))
      throw new WrongPeerError(`A ${message.kind} is a response and cannot be sent as a request.`);
    const other = this.options.peerIdentities?.called(from, group, peer?.url);
    if (other !== undefined)
      throw new WrongPeerError(
        `The message is from ${from} of group ${other.theirs ?? 'without an id'}, but this is ${this.options.self} of group ${other.own}. Check the URLs of the members.`,
      );
    if (this.receiver === undefined || this.closed) return undefined;
    this.noteSender(from, boot);
    if (socket !== undefined && peer !== undefined) this.watch(peer, socket);
    const response = (peer?.awaited ?? this.unknownPeerReplies(from)).expect(message.requestId);
    this.receiver.message(from, message);
    return response;
  }

  async close(): Promise<void> {
    this.closed = true;
    for (const { awaited } of this.peers.values()) awaited.resolveAllEmpty();
    for (const awaited of this.unknownPeers.values()) awaited.resolveAllEmpty();
    await Promise.all([...this.peers.values()].flatMap(({ control, data }) => [control.close(), data.close()]));
  }

  private sendResponse(envelope: Envelope, requestId: number): void {
    if (!this.response(envelope.to, requestId, encodeEnvelope(envelope)))
      this.drop(envelope, 'no request is waiting for this response any more');
  }

  private response(to: string, requestId: number, body: Buffer | undefined): boolean {
    const waits = this.peers.get(to)?.awaited.settle(requestId, body) ?? false;
    return waits || (this.unknownPeers.get(to)?.settle(requestId, body) ?? false);
  }

  /**
   * The Raft core decides whether to accept a message from a non-member (dissertation §4.1). The transport only limits
   * the number of such senders.
   */
  private unknownPeerReplies(from: string): AwaitedReplies {
    const known = this.unknownPeers.get(from);
    if (known !== undefined) return known;
    if (this.unknownPeers.size >= unknownPeersMax)
      throw new WrongPeerError(
        `${JSON.stringify(from)} is not a member of group ${this.options.group}, and ${unknownPeersMax} other non-members have already called. Check that all members have the same member list.`,
      );
    const awaited = this.newReplies();
    this.unknownPeers.set(from, awaited);
    return awaited;
  }

  private newReplies(): AwaitedReplies {
    return new AwaitedReplies({ countMax: 256, timeoutMs: 30_000 }, () => this.options.clock.now());
  }

  private newPeer(member: { readonly id: string; readonly url: string }): Peer {
    const { options } = this;
    const now = (): number => options.clock.now();
    const { origin, path: basePath } = splitMemberUrl(member.url);
    const path = basePath + this.path;
    const lane = { baseUrl: origin, path, inFlightMax, connectTimeoutMs: 1000, answerBytesMax: responseBytesMax, now };
    const { group, self, streamSecret: secret, controlTimeoutMs = 1000 } = options;
    const stream = secret && {
      path: basePath + peerStreamPath(group),
      parties: peerStreamParties(group, self, member.id),
      secret,
      onClosed: () => this.lostConnectionTo(member.id),
    };
    return {
      id: member.id as ReplicaId,
      url: member.url,
      path,
      control: new PeerChannel(
        { ...lane, inFlightMax: controlInFlightMax, requestTimeoutMs: controlTimeoutMs },
        stream,
      ),
      data: new PeerChannel({ ...lane, requestTimeoutMs: dataTimeoutMs }, stream),
      awaited: this.newReplies(),
      parked: undefined,
      heartbeatSentAt: -Infinity,
      probing: undefined,
      watched: new WeakSet(),
    };
  }

  private sendRequest(peer: Peer, envelope: Envelope, message: RequestMessage): void {
    if (peer.control.giveUpWhenStuck()) peer.data.reconnectIfIdle();
    peer.data.giveUpWhenStuck();
    if (message.kind === 'appendRequest' || message.kind === 'snapshotRequest') {
      if (peer.data.isFull) this.drop(envelope, 'the limit of in-flight appends is reached');
      else this.post(peer, peer.data, envelope);
    } else if (message.kind === 'heartbeatRequest' && !this.maySendHeartbeat(peer)) {
      // Too many control messages are in flight, so queue this heartbeat. It supersedes any older queued heartbeat.
      this.replaceParked(peer, envelope);
    } else if (peer.control.isFull) {
      this.drop(envelope, 'the limit of in-flight control messages is reached');
    } else {
      if (message.kind === 'heartbeatRequest') this.replaceParked(peer, undefined);
      this.post(peer, peer.control, envelope);
    }
  }

  private maySendHeartbeat({ control: { inFlight }, heartbeatSentAt }: Peer): boolean {
    if (inFlight < heartbeatsInFlightMax) return true;
    return inFlight < controlInFlightMax - 2 && this.options.clock.now() - heartbeatSentAt >= heartbeatSpacingMs;
  }

  private replaceParked(peer: Peer, newer: Envelope | undefined): void {
    if (peer.parked !== undefined) this.drop(peer.parked, 'a newer heartbeat replaced it');
    peer.parked = newer;
  }

  private post(peer: Peer, channel: PeerChannel, envelope: Envelope): void {
    if (envelope.message.kind === 'heartbeatRequest') peer.heartbeatSentAt = this.options.clock.now();
    const body = encodeEnvelope(envelope);
    const { auth, bootId, peerIdentities } = this.options;
    const call = { method: 'POST', path: peer.path, receiver: peer.id, body };
    const group = peerIdentities?.header;
    const headers = {
      'content-type': 'application/octet-stream',
      [bootHeader]: bootId,
      ...(group !== undefined && { [groupHeader]: group }),
    };
    let couldSignAgain = false;
    channel.post(
      {
        body,
        head: writeSender({ bootId, group }),
        headers: () => ({ ...headers, ...signatureOf(auth, call) }),
      },
      {
        refused: (response) => {
          couldSignAgain = true;
          const signature = signatureAfterRejection(auth, call, response);
          return signature && { ...headers, ...signature };
        },
        answered: (status, response, { [bootHeader]: boot, [groupHeader]: theirs }) => {
          this.unpark(peer);
          const other = peerIdentities?.responded(peer.id, theirs, peer.url, status === 403);
          if (other !== undefined) {
            this.drop(envelope, `${peer.url} belongs to group ${other.theirs}`);
            return;
          }
          this.noteSender(peer.id, boot);
          // This message was not signed again and resent after the 401, because a later message had already been sent
          // and the two would arrive out of order. Such a 401 does not indicate an authentication problem.
          if (status === 401 && !couldSignAgain)
            this.drop(envelope, `${peer.id} responded with 401, and a later message is in flight`);
          else this.onResponse(peer, envelope, status, response);
        },
        failed: (error) => {
          this.unpark(peer);
          this.failed(peer, envelope, error);
        },
      },
    );
  }

  private unpark(peer: Peer): void {
    const { parked } = peer;
    if (parked === undefined || this.closed || !this.maySendHeartbeat(peer)) return;
    peer.parked = undefined;
    this.post(peer, peer.control, parked);
  }

  private onResponse(peer: Peer, request: Envelope, status: number, body: Buffer): void {
    if (this.closed) return;
    if (status !== 200 && status !== 204) {
      const response = summarizeBody(body.toString('utf8'));
      this.drop(request, `${peer.id} responded with ${status}: ${response}`);
      const url = new URL(peer.path, peer.url).href;
      this.options.refusals?.refused({ member: peer.id, url, status, response });
      return;
    }
    this.options.refusals?.responded(peer.id);
    if (status === 204) return;
    try {
      const { from, message } = decodeEnvelope(body);
      if (from !== peer.id || isRequest(message) || message.requestId !== request.message.requestId)
        this.drop(request, 'the response does not match the request');
      else this.receiver?.message(from, message);
    } catch (error) {
      this.drop(request, (error as Error).message);
    }
  }

  private failed(peer: Peer, request: Envelope, error: NodeJS.ErrnoException): void {
    if (this.closed) return;
    this.drop(request, error.message);
    if (error.code === 'ECONNREFUSED') this.receiver?.peerGone(peer.id);
    else this.suspect(peer);
  }

  private noteSender(from: string, boot: unknown): void {
    const found = this.processes.received(from, boot);
    if (found !== undefined) this.options.onSecondProcess?.(found);
  }

  private watch(peer: Peer, socket: Socket): void {
    if (peer.watched.has(socket)) return;
    peer.watched.add(socket);
    socket.once('close', () => this.suspect(peer));
  }

  private lostConnectionTo(id: string): void {
    const peer = this.peers.get(id);
    if (peer !== undefined) this.suspect(peer);
  }

  /** Probes the peer's port after a connection has broken. At most one probe per peer runs at a time. */
  private suspect(peer: Peer): void {
    if (this.closed) return;
    peer.probing ??= probeProcess(peer.url)
      .then((result) => {
        if (result === 'gone' && !this.closed) this.receiver?.peerGone(peer.id);
      })
      .finally(() => (peer.probing = undefined));
  }

  private drop(envelope: Envelope, why: string): void {
    this.receiver?.dropped({ peer: envelope.to, messageKind: envelope.message.kind, why });
  }
}

function isRequest(message: Message): message is RequestMessage {
  return message.kind.endsWith('Request');
}
