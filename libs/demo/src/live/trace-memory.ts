import type { MessageTrace, TracedMessage } from '@toystore/contracts';

/** One message between replicas, merged from the traces of its sender and its receiver. */
export interface Delivery extends Pick<TracedMessage, 'from' | 'to' | 'kind' | 'isAnswer' | 'text'> {
  sentMs: number | undefined;
  heardMs: number | undefined;
}

export interface TimeSpan {
  readonly fromMs: number;
  readonly toMs: number;
}

const retentionMs = 30_000;
/** Votes that are further apart than this belong to different elections. */
const electionPauseMs = 2_000;

/** Stores the messages that the replicas have exchanged in the last 30 seconds, and those that the chart still needs. */
export class TraceMemory {
  private readonly deliveries = new Map<string, Delivery>();
  /** The latest wall-clock time that any replica has reported. */
  nowMs = 0;

  /** @param shown the time span on the chart. It is kept with the 30 seconds that follow it, however old it is. */
  add(replicas: readonly MessageTrace[], shown?: TimeSpan): void {
    for (const { nowMs, notes } of replicas) {
      this.nowMs = Math.max(this.nowMs, nowMs);
      for (const record of notes) this.record(record);
    }
    for (const [key, delivery] of this.deliveries) {
      const atMs = timeOf(delivery);
      const isNeeded = shown !== undefined && atMs >= shown.fromMs && atMs <= shown.toMs + retentionMs;
      if (atMs <= this.nowMs - retentionMs && !isNeeded) this.deliveries.delete(key);
    }
  }

  between(fromMs: number, toMs: number): readonly Delivery[] {
    return [...this.deliveries.values()]
      .filter((delivery) => timeOf(delivery) >= fromMs && timeOf(delivery) <= toMs)
      .sort((one, other) => timeOf(one) - timeOf(other));
  }

  /** Returns the time span of the vote requests and responses of the last election. */
  lastElection(): TimeSpan | undefined {
    const votes = [...this.deliveries.values()]
      .filter(({ kind }) => kind === 'vote')
      .map(timeOf)
      .sort((one, other) => other - one);
    const end = votes.findIndex((atMs, offset) => atMs - (votes[offset + 1] ?? -Infinity) > electionPauseMs);
    const [toMs, fromMs] = [votes[0], votes[end]];
    return toMs === undefined || fromMs === undefined ? undefined : { fromMs, toMs };
  }

  private record({ from, to, kind, isAnswer, request, isSent, atMs, text }: TracedMessage): void {
    const key = `${from}>${to} ${request} ${isAnswer}`;
    const earlier = this.deliveries.get(key);
    // A restarted replica uses its request ids again. The earlier message may still be on the chart.
    if (earlier !== undefined && ((isSent ? earlier.sentMs : earlier.heardMs) ?? atMs) !== atMs) {
      this.deliveries.set(`${key} ${timeOf(earlier)}`, earlier);
      this.deliveries.delete(key);
    }
    const delivery = this.deliveries.get(key) ?? {
      from,
      to,
      kind,
      isAnswer,
      text,
      sentMs: undefined,
      heardMs: undefined,
    };
    if (isSent) delivery.sentMs = atMs;
    else delivery.heardMs = atMs;
    this.deliveries.set(key, delivery);
  }
}

function timeOf({ sentMs, heardMs }: Delivery): number {
  return sentMs ?? heardMs ?? 0;
}
