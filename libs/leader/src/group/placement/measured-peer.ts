import type { Clock } from '../../primitives/clock.js';
import {
  exchangeTimeoutMs,
  type Measurements,
  type MeasurementsReply,
  type PeerAddress,
} from '../../wire/calls/measurements.js';
import { slowCallMs } from './better-placed.js';
import { CallTimer } from './call-timer.js';

export const alertIntervalMs = 1000;
const quietIntervalMs = 3000;
const unsupportedIntervalMs = 60_000;
const freshMs = 4500;

export interface MeasurementChannel {
  /** Settles within `exchangeTimeoutMs`, and never rejects. */
  exchange(own: Measurements): Promise<MeasurementsReply>;
  close(): void;
}

/** Another member, with its latest measurements and the duration of this member's calls to it. */
export class MeasuredPeer {
  outcome: MeasurementsReply['kind'] | undefined;
  /** When the latest measurements arrived, or else when the member became known. */
  receivedAt: number;
  latest: Measurements | undefined;
  private readonly timer = new CallTimer();

  constructor(
    readonly address: PeerAddress,
    readonly channel: MeasurementChannel,
    private readonly clock: Clock,
  ) {
    this.receivedAt = clock.now();
  }

  get callMs(): number | undefined {
    return this.timer.ms(this.clock.now(), slowCallMs);
  }

  get isSlow(): boolean {
    return (this.callMs ?? 0) >= slowCallMs;
  }

  /** The member's measurements, unless they are too old to act on. */
  get report(): Measurements | undefined {
    return this.clock.now() - this.receivedAt < freshMs ? this.latest : undefined;
  }

  received(measurements: Measurements): void {
    this.latest = measurements;
    this.receivedAt = this.clock.now();
  }

  async exchangeIfDue(own: () => Measurements, { isAlert }: { readonly isAlert: boolean }): Promise<void> {
    const { clock, timer } = this;
    const isUnsupported = this.outcome === 'unsupported' && this.report === undefined;
    const intervalMs = isAlert || this.isSlow ? alertIntervalMs : quietIntervalMs;
    if (!timer.begin(clock.now(), isUnsupported ? unsupportedIntervalMs : intervalMs)) return;
    timer.sent(clock.now());
    const reply = await this.channel.exchange(own());
    // A member whose own calls arrive does take part, so something else rejects the calls to its address.
    const rejection = this.report === undefined ? 'unsupported' : 'failed';
    this.outcome = reply.kind === 'rejected' ? rejection : reply.kind;
    timer.ended(clock.now(), reply.kind === 'measurements' ? 0 : exchangeTimeoutMs);
    if (reply.kind === 'measurements') this.received(reply.measurements);
    if (this.outcome === 'unsupported') timer.forget();
  }
}
