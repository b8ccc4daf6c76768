import { createHash } from 'node:crypto';

import type { ElectionState, HostedGroup, LeaderGroups } from '@quorumkit/leader';
import type { HostedCall, StreamService } from '@quorumkit/leader/internal';

import { CacheOptionsError } from '../calls/options-error.js';
import type { CacheInstance } from '../instances/cache-instance.js';
import { isCall, type CallResponse, type Call } from '../instances/messages.js';
import { LeaderConnection, type Lane } from './leader-connection.js';

/**
 * The host name in the stream's handshake. It is a constant, because any process behind an address may accept the
 * stream. Each call names its own recipient.
 */
const host = 'leader';
const callBytesMax = 64 * 1024 * 1024;
/**
 * The limit on calls in flight. It exceeds the number of writes that an instance may have in flight, because the long
 * polls that fetch invalidations must still get through while all of those writes are waiting.
 */
const callsMax = 65_536;

/** Carries calls between instances as JSON, authenticated with the group's secret. */
export class InstanceStreams {
  readonly path: string;
  private readonly purpose: string;
  private readonly secret: Uint8Array;
  private leader: LeaderConnection | undefined;

  /** @throws CacheOptionsError if the group's `auth` has no `deriveKey`. */
  constructor(
    private readonly groups: LeaderGroups,
    private readonly group: HostedGroup,
    cacheName: string,
  ) {
    const { name, auth } = group.config;
    this.path = `/leader/${name}/caches/${cacheName}/stream`;
    this.purpose = `cache ${cacheName} of ${name}`;
    const secret =
      auth === 'none' ? createHash('sha256').update(this.purpose).digest() : auth.deriveKey?.(this.purpose);
    if (secret === undefined)
      throw new CacheOptionsError('acrossInstances', [
        `the auth of group ${name} has no deriveKey, which streams between instances need: add it, or use sharedSecret`,
      ]);
    this.secret = secret;
  }

  service(instance: CacheInstance): StreamService {
    const serve = (hosted: HostedCall): void =>
      void this.serve(hosted.body, instance).then(
        (bytes) => hosted.answer('ok', bytes),
        (error: unknown) => hosted.answer('failed', Buffer.from(String(error))),
      );
    return { purpose: this.purpose, host, secret: this.secret, callBytesMax, callsMax, serve };
  }

  call({ leader: to = '', leaderUrl = '' }: ElectionState, term: number, call: Call): Promise<CallResponse> {
    const leader = (this.leader ??= this.connectToLeader({ id: to, url: leaderUrl, term }));
    return leader.call(encode({ to, term, call }), laneOf(call)).then(decode<CallResponse>);
  }

  hangUp(): void {
    this.leader?.close();
    this.leader = undefined;
  }

  private async serve(body: Buffer, instance: CacheInstance): Promise<Buffer> {
    const { to, term, call } = decode<Record<string, unknown>>(body);
    if (typeof term !== 'number' || !isCall(call)) throw new TypeError('the call is not understood');
    // A caller on another machine cannot choose among the processes that share the leader's port, so a process that has
    // a local socket to the leader forwards the call.
    if (this.leader?.isDirectFor(term) === true) return this.leader.call(body, laneOf(call));
    return encode(to === this.group.config.nodeId ? await instance.handleCall(term, call) : { kind: 'not-leader' });
  }

  private connectToLeader(leader: Readonly<{ id: string; url: string; term: number }>): LeaderConnection {
    const { groups, group, path, secret, purpose } = this;
    return new LeaderConnection({
      url: leader.url,
      path,
      secret,
      parties: { purpose, host, caller: 'instance' },
      term: leader.term,
      socket: () => group.leaderSocket(),
      postCaller: (socketPath) => groups.memberStreams.callerOf(group, path, { ...leader, socketPath }),
      onBroken: () => this.hangUp(),
    });
  }
}

function laneOf({ kind }: Call): Lane {
  return kind === 'note' || kind === 'hold-off' || kind === 'tell' ? 'writes' : 'lease';
}

function encode(message: object): Buffer {
  return Buffer.from(JSON.stringify(message));
}

function decode<Message>(bytes: Buffer): Message {
  return JSON.parse(bytes.toString()) as Message;
}
