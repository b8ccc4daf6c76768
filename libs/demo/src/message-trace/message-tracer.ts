import type { MessageTrace, TracedMessage } from '@toystore/contracts';
import type { ServiceEvent } from '@toystore/domain/observer';
import { describeMessage } from './describe-message.js';

const entriesMax = 12;
/** The maximum number of recorded messages. A busy replica sends hundreds per second, so the oldest are dropped. */
const messagesMax = 600;
/** Recording stops when no client has requested messages for this long. */
const recordingTimeoutMs = 5_000;

/** Records the tail of this replica's log and, while a client is polling, its Raft messages. */
export class MessageTracer {
  private entries: MessageTrace['entries'] = [];
  private messages: TracedMessage[] = [];
  private commitIndex = 0;
  private attentiveUntilMs = 0;

  /** @param now the wall clock in ms, with sub-millisecond resolution */
  constructor(
    private readonly replica: string,
    private readonly now: () => number = () => performance.timeOrigin + performance.now(),
  ) {}

  notice(event: ServiceEvent): void {
    if (event.kind === 'stored') this.keep(event);
    else if (event.kind !== 'started') this.record(event);
  }

  /** @param sinceMs undefined if the caller wants only the log entries and no messages */
  trace(sinceMs: number | undefined): MessageTrace {
    const nowMs = this.now();
    const { replica, entries, commitIndex } = this;
    if (sinceMs === undefined) return { replica, nowMs, entries, commitIndex, notes: [] };
    this.attentiveUntilMs = nowMs + recordingTimeoutMs;
    return { replica, nowMs, entries, commitIndex, notes: this.messages.filter(({ atMs }) => atMs > sinceMs) };
  }

  private keep({ entries, truncateFrom }: Extract<ServiceEvent, { kind: 'stored' }>): void {
    if (truncateFrom !== undefined) this.entries = this.entries.filter(({ index }) => index < truncateFrom);
    const latest = entries.slice(-entriesMax).map(({ index, term }) => ({ index, term }));
    const [first] = latest;
    if (first === undefined) return;
    // Earlier entries are kept only if the new ones follow them directly, because a snapshot may have left a gap.
    const before = this.entries.at(-1)?.index === first.index - 1 ? this.entries : [];
    this.entries = [...before, ...latest].slice(-entriesMax);
  }

  private record({ kind, from, to, message }: Extract<ServiceEvent, { kind: 'sent' | 'received' }>): void {
    if ('commitIndex' in message) this.commitIndex = Math.max(this.commitIndex, message.commitIndex);
    const atMs = this.now();
    if (atMs > this.attentiveUntilMs) {
      if (this.messages.length > 0) this.messages = [];
      return;
    }
    this.messages.push({
      from,
      to,
      isSent: kind === 'sent',
      ...describeMessage(message),
      request: message.requestId,
      atMs,
    });
    // Old records are dropped in batches, because shifting the array for each message would cost more than recording
    // it.
    if (this.messages.length > 2 * messagesMax) this.messages = this.messages.slice(-messagesMax);
  }
}
