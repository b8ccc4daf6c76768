import { StreamCaller, type StreamCallerOptions, type StreamReply } from '@quorumkit/leader';

import { LeaderTakesNoPartError } from '../instances/instance-group.js';

export interface OutgoingStreamOptions extends Pick<StreamCallerOptions, 'path' | 'secret' | 'parties'> {
  readonly url: string;
  /** Undefined: it goes to a peer. */
  readonly leader?: { readonly term: number; socket(): Promise<string | undefined> };
  onClosed(): void;
}

/** One connection: to the leader of one term, or to a peer. */
export class OutgoingStream {
  private readonly opened: Promise<void>;
  private caller: StreamCaller | undefined;
  private socketPath: string | undefined;
  private isClosed = false;

  constructor(private readonly options: OutgoingStreamOptions) {
    this.opened = this.open();
  }

  /** Whether it ends at the very process that leads in `term`, and not just at a port that several may share. */
  isDirectFor(term: number): boolean {
    return this.socketPath !== undefined && this.options.leader?.term === term;
  }

  /** Waits for the stream to open. An answer that is not `ok` is a failure. */
  call(body: Uint8Array, answered: (body: Buffer) => void, failed: StreamReply['failed']): void {
    const fail = (why: string): void => failed(new Error(`a call to ${this.callee} failed: ${why}`));
    const send = (): void => {
      if (this.caller?.isReady !== true) return fail('the stream is closed or full');
      this.caller.call('', body, {
        answered: (head, bytes) => (head === 'ok' ? answered(bytes) : fail(bytes.toString())),
        failed: ({ message }) => fail(message),
      });
    };
    if (this.caller?.isReady === true) send();
    else this.opened.then(send, failed);
  }

  close(): void {
    this.isClosed = true;
    this.caller?.close();
  }

  private get callee(): string {
    return `${this.options.leader === undefined ? 'the instance' : 'the leader'} at ${this.options.url}`;
  }

  private async open(): Promise<void> {
    const { leader, url, path, secret, parties, onClosed } = this.options;
    const socketPath = (this.socketPath = await leader?.socket());
    if (this.isClosed) return;
    const { origin, host, pathname } = new URL(url);
    this.caller = new StreamCaller({
      baseUrl: socketPath === undefined ? origin : `http://${host}`,
      path: pathname.replace(/\/$/, '') + path,
      socketPath,
      secret,
      parties,
      now: () => performance.now(),
      sendsAtOnce: true,
      onClosed,
    });
    const refusal = await this.caller.open();
    if (refusal === undefined) return;
    const message = `${this.callee} takes no stream: ${refusal.why}`;
    if (refusal.status === undefined || refusal.status >= 500) throw new Error(message);
    throw new LeaderTakesNoPartError(`${message}; it runs without acrossInstances, or a proxy is in the way`);
  }
}
