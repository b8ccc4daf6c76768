import type { MessageTrace, TracedMessage } from '@toystore/contracts';
import type { ServiceEvent } from '@toystore/domain/observer';
import { describeMessage } from './describe-message.js';

const entriesMax = 12;
/** Of a busy replica the oldest notes are dropped: it says some hundred things a second. */
const notesMax = 600;
/** Nobody has asked for this long: nothing is noted any more. */
const attentionMs = 5_000;

/** Remembers the end of this replica's log, and, while somebody asks, what it says to the others and hears from them. */
export class MessageTracer {
  private entries: MessageTrace['entries'] = [];
  private notes: TracedMessage[] = [];
  private commitIndex = 0;
  private attentiveUntilMs = 0;

  /** @param now the clock of the machine, ms, finer than whole ones */
  constructor(
    private readonly replica: string,
    private readonly now: () => number = () => performance.timeOrigin + performance.now(),
  ) {}

  notice(event: ServiceEvent): void {
    if (event.kind === 'stored') this.keep(event);
    else if (event.kind !== 'started') this.note(event);
  }

  /** @param sinceMs undefined: nobody wants to know what is said */
  trace(sinceMs: number | undefined): MessageTrace {
    const nowMs = this.now();
    const { replica, entries, commitIndex } = this;
    if (sinceMs === undefined) return { replica, nowMs, entries, commitIndex, notes: [] };
    this.attentiveUntilMs = nowMs + attentionMs;
    return { replica, nowMs, entries, commitIndex, notes: this.notes.filter(({ atMs }) => atMs > sinceMs) };
  }

  private keep({ entries, truncateFrom }: Extract<ServiceEvent, { kind: 'stored' }>): void {
    if (truncateFrom !== undefined) this.entries = this.entries.filter(({ index }) => index < truncateFrom);
    const latest = entries.slice(-entriesMax).map(({ index, term }) => ({ index, term }));
    const [first] = latest;
    if (first === undefined) return;
    // A snapshot may have taken the place of what was between.
    const before = this.entries.at(-1)?.index === first.index - 1 ? this.entries : [];
    this.entries = [...before, ...latest].slice(-entriesMax);
  }

  private note({ kind, from, to, message }: Extract<ServiceEvent, { kind: 'sent' | 'received' }>): void {
    if ('commitIndex' in message) this.commitIndex = Math.max(this.commitIndex, message.commitIndex);
    const atMs = this.now();
    if (atMs > this.attentiveUntilMs) {
      if (this.notes.length > 0) this.notes = [];
      return;
    }
    this.notes.push({
      from,
      to,
      isSent: kind === 'sent',
      ...describeMessage(message),
      request: message.requestId,
      atMs,
    });
    // Seldom, and many at once: shifting each time would cost more than the note.
    if (this.notes.length > 2 * notesMax) this.notes = this.notes.slice(-notesMax);
  }
}
