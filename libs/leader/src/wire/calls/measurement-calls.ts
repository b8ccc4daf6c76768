import { type CallerAuth, UnknownReceiverError } from '../signing/signature.js';
import { wrongReceiverStatuses } from '../transport/member-rejections.js';
import { HttpMemberCalls } from './member-calls.js';
import {
  exchangeTimeoutMs,
  isMeasurements,
  type Measurements,
  type MeasurementsReply,
  type PeerAddress,
} from './measurements.js';

/** Many firewalls block only new connections, so a connection is replaced after this many calls. */
const callsPerConnection = 2;
/** A slower link keeps its connection, because the handshake would double the measured time. */
const quickMs = 100;
/**
 * The request must arrive even if the handshake leaves no time for the response, or a member behind a slow link would
 * hear from no other. undici's timers can be 500 ms late.
 */
const connectTimeoutMs = exchangeTimeoutMs - 500;
const silentCodes: ReadonlySet<unknown> = new Set(['UND_ERR_CONNECT_TIMEOUT', 'EHOSTUNREACH', 'ENETUNREACH']);

interface Caller {
  readonly group: string;
  readonly auth: CallerAuth;
  readonly introduction: () => string | undefined;
}

/** Exchanges measurements with one member, on a connection of its own. */
export class MeasurementCalls {
  private calls: HttpMemberCalls | undefined;
  private callCount = 0;

  constructor(
    private readonly peer: PeerAddress,
    private readonly caller: Caller,
  ) {}

  /** Never rejects. */
  async exchange(own: Measurements): Promise<MeasurementsReply> {
    const sentAt = performance.now();
    const reply = await this.send(own);
    const isDue = ++this.callCount >= callsPerConnection && performance.now() - sentAt < quickMs;
    if (isDue || reply.kind !== 'measurements') this.close();
    return reply;
  }

  close(): void {
    void this.calls?.close();
    this.calls = undefined;
    this.callCount = 0;
  }

  private async send(own: Measurements): Promise<MeasurementsReply> {
    const { group, auth, introduction } = this.caller;
    const route = `/leader/measurements?group=${group}`;
    this.calls ??= new HttpMemberCalls(group, auth, introduction, undefined, undefined, { connectTimeoutMs });
    try {
      const { status, json } = await this.calls.call(
        { ...this.peer, priority: 0 },
        'POST',
        route,
        own,
        exchangeTimeoutMs,
      );
      if (status > 500) return { kind: 'failed' };
      if (!isMeasurements(json)) return { kind: wrongReceiverStatuses.has(status) ? 'rejected' : 'unsupported' };
      if (json.id === this.peer.id) return { kind: 'measurements', measurements: json };
      return { kind: json.url === this.peer.url ? 'unsupported' : 'rejected' };
    } catch (error) {
      if (error instanceof UnknownReceiverError) return { kind: 'unsupported' };
      const { name, code } = error as NodeJS.ErrnoException;
      return { kind: name === 'TimeoutError' || silentCodes.has(code) ? 'silent' : 'failed' };
    }
  }
}
