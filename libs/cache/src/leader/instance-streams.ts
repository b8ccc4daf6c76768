import { createHash } from 'node:crypto';

import type { ElectionState, HostedCall, HostedGroup, StreamService } from '@quorumkit/leader';

import { CacheOptionsError } from '../calls/options-error.js';
import { isCall, type Answer, type Call } from '../instances/messages.js';
import { LeaderStream } from './leader-stream.js';

type Answering = (term: number, call: Call) => Promise<Answer>;

/** Any process behind the leader's address may take the stream; each call says whom it is for. */
const host = 'leader';
const callBytesMax = 64 * 1024 * 1024;
/** Above the changes that an instance may have open: polls must get through while all of those wait. */
const callsMax = 65_536;

/** Calls between instances as JSON, over a stream to the leader's listener that rests on the group's secret. */
export class InstanceStreams {
  readonly path: string;
  private readonly purpose: string;
  private readonly secret: Uint8Array;
  private stream: LeaderStream | undefined;

  /** @throws CacheOptionsError */
  constructor(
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

  service(answer: Answering): StreamService {
    const serve = (hosted: HostedCall): void => {
      const failed = (error: unknown): void => hosted.answer('failed', Buffer.from(String(error)));
      try {
        this.serve(hosted.body, answer, (bytes) => hosted.answer('ok', bytes), failed);
      } catch (error) {
        failed(error);
      }
    };
    return { purpose: this.purpose, host, secret: this.secret, callBytesMax, callsMax, serve };
  }

  call({ leader: to, leaderUrl = '' }: ElectionState, term: number, call: Call): Promise<Answer> {
    const stream = (this.stream ??= this.connect(leaderUrl, term));
    return new Promise<Buffer>((resolve, reject) => stream.call(encode({ to, term, call }), resolve, reject)).then(
      decode<Answer>,
    );
  }

  hangUp(): void {
    this.stream?.close();
    this.stream = undefined;
  }

  private serve(body: Buffer, answer: Answering, reply: (bytes: Buffer) => void, fail: (error: unknown) => void): void {
    const { to, term, call } = decode<Record<string, unknown>>(body);
    if (typeof term !== 'number' || !isCall(call)) throw new TypeError('the call is not understood');
    // A caller on another machine cannot choose among the processes that share the leader's port.
    if (this.stream?.isDirectFor(term) === true) this.stream.call(body, reply, fail);
    else if (to === this.group.config.nodeId) answer(term, call).then((answered) => reply(encode(answered)), fail);
    else reply(encode({ kind: 'not-leader' }));
  }

  private connect(url: string, term: number): LeaderStream {
    const { group, path, secret, purpose } = this;
    const parties = { purpose, host, caller: 'instance' };
    return new LeaderStream({ group, url, term, path, secret, parties, onClosed: () => this.hangUp() });
  }
}

function encode(message: object): Buffer {
  return Buffer.from(JSON.stringify(message));
}

function decode<Message>(bytes: Buffer): Message {
  return JSON.parse(bytes.toString()) as Message;
}
