import { createHash } from 'node:crypto';

import { StreamCaller, type ElectionState, type HostedGroup, type StreamService } from '@quorumkit/leader';

import { CacheOptionsError } from '../calls/options-error.js';
import { LeaderTakesNoPartError } from '../instances/instance-group.js';
import { isCall, type Answer, type Call } from '../instances/messages.js';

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
  private connection: { readonly caller: StreamCaller; readonly opened: Promise<void> } | undefined;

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

  service(answer: (term: number, call: Call) => Promise<Answer>): StreamService {
    const answerBytes = async (body: Buffer): Promise<Buffer> => {
      const { to, term, call } = JSON.parse(body.toString()) as Record<string, unknown>;
      if (typeof term !== 'number' || !isCall(call)) throw new TypeError('the call is not understood');
      return encode(to === this.group.config.nodeId ? await answer(term, call) : { kind: 'not-leader' });
    };
    const serve: StreamService['serve'] = (hosted) =>
      void answerBytes(hosted.body).then(
        (bytes) => hosted.answer('ok', bytes),
        (error: unknown) => hosted.answer('failed', Buffer.from(String(error))),
      );
    return { purpose: this.purpose, host, secret: this.secret, callBytesMax, callsMax, serve };
  }

  async call({ leader: to, leaderUrl = '' }: ElectionState, term: number, call: Call): Promise<Answer> {
    const { caller, opened } = (this.connection ??= this.connect(leaderUrl));
    if (!caller.isReady) await opened;
    const body = await new Promise<Buffer>((resolve, reject) => {
      const fail = (why: string) => reject(new Error(`a call to the leader at ${leaderUrl} failed: ${why}`));
      if (!caller.isReady) return fail('the stream is closed or full');
      caller.call('', encode({ to, term, call }), {
        answered: (head, bytes) => (head === 'ok' ? resolve(bytes) : fail(bytes.toString())),
        failed: ({ message }) => fail(message),
      });
    });
    return JSON.parse(body.toString()) as Answer;
  }

  hangUp(): void {
    this.connection?.caller.close();
    this.connection = undefined;
  }

  private connect(url: string) {
    const { origin, pathname } = new URL(url);
    const caller: StreamCaller = new StreamCaller({
      baseUrl: origin,
      path: pathname.replace(/\/$/, '') + this.path,
      secret: this.secret,
      parties: { purpose: this.purpose, host, caller: 'instance' },
      now: () => performance.now(),
      sendsAtOnce: true,
      onClosed: () => {
        if (this.connection?.caller === caller) this.hangUp();
      },
    });
    const opened = caller.open().then((refusal) => {
      if (refusal === undefined) return;
      const message = `the leader at ${url} takes no stream: ${refusal.why}`;
      if (refusal.status === undefined || refusal.status >= 500) throw new Error(message);
      throw new LeaderTakesNoPartError(`${message}; it runs without acrossInstances, or a proxy is in the way`);
    });
    return { caller, opened };
  }
}

function encode(message: object): Buffer {
  return Buffer.from(JSON.stringify(message));
}
