import type { RecordedEvent, Recording } from '../recording/index.js';
import { describeEvent } from '../recording/index.js';

export type Message = Extract<RecordedEvent, { kind: 'message' }>;

/**
 * An event in the player. The arrival of a delayed message is an event of its own, because what happens between sending
 * and arrival often explains the outcome.
 */
export type PlayedEvent =
  RecordedEvent | { readonly kind: 'arrival'; readonly atMs: number; readonly message: Message };

/** One playback step. It has at most one event from each of the recordings that are played side by side. */
export interface Step {
  readonly atMs: number;
  readonly events: readonly (PlayedEvent | undefined)[];
}

/** A message counts as delayed if it takes longer than both `times` × the median delay and `msMin` ms. */
const late = { times: 8, msMin: 10 };
/** When two runs are aligned side by side, how many events to look ahead in one for a match with the other. */
const matchDistanceMax = 20;

/** Returns the steps of one run, or of two runs merged by time. Step 0 is before the first event. */
export function stepsOf(
  runs: readonly Recording[],
  { withHeartbeats }: { readonly withHeartbeats: boolean },
): readonly Step[] {
  // Compute one delay threshold for both compared runs, so that they agree on which messages count as delayed.
  const delays = runs
    .flatMap(({ events }) => events.flatMap((event) => delayOf(event) ?? []))
    .sort((one, other) => one - other);
  const lateMs = Math.max(late.msMin, late.times * (delays[(delays.length - 1) >> 1] ?? 0));
  const [left = [], right] = runs.map(({ events }) =>
    withArrivals(
      events.filter((event) => withHeartbeats || !isHeartbeat(event)),
      lateMs,
    ),
  );
  const steps =
    right === undefined ? left.map((event) => ({ atMs: event.atMs, events: [event] })) : paired(left, right);
  return [{ atMs: 0, events: runs.map(() => undefined) }, ...steps];
}

function delayOf(event: RecordedEvent): number | undefined {
  return event.kind === 'message' && event.heardMs !== null ? event.heardMs - event.atMs : undefined;
}

function withArrivals(events: readonly RecordedEvent[], lateMs: number): readonly PlayedEvent[] {
  const arrivals = events.flatMap((message): PlayedEvent[] =>
    message.kind === 'message' && message.heardMs !== null && message.heardMs - message.atMs > lateMs
      ? [{ kind: 'arrival', atMs: message.heardMs, message }]
      : [],
  );
  // The sort is stable, so an arrival precedes the events that it causes at the same time.
  return [...arrivals, ...events].sort((one, other) => one.atMs - other.atMs);
}

function paired(left: readonly PlayedEvent[], right: readonly PlayedEvent[]): readonly Step[] {
  const steps: Step[] = [];
  const comesLater = (event: PlayedEvent, run: readonly PlayedEvent[], offset: number): boolean =>
    run.slice(offset, offset + matchDistanceMax).some((other) => isSame(event, other));
  for (let inLeft = 0, inRight = 0; inLeft < left.length || inRight < right.length;) {
    const atMs = Math.min(left[inLeft]?.atMs ?? Infinity, right[inRight]?.atMs ?? Infinity);
    let [one, other] = [left[inLeft], right[inRight]].map((event) => (event?.atMs === atMs ? event : undefined));
    if (one && other && !isSame(one, other)) {
      if (comesLater(one, right, inRight)) one = undefined;
      else if (comesLater(other, left, inLeft)) other = undefined;
    }
    steps.push({ atMs, events: [one, other] });
    if (one) inLeft += 1;
    if (other) inRight += 1;
  }
  return steps;
}

function isSame(one: PlayedEvent | undefined, other: PlayedEvent | undefined): boolean {
  return one && other ? one.atMs === other.atMs && formatEvent(one) === formatEvent(other) : one === other;
}

export function differs({ events }: Step): boolean {
  return events.length > 1 && !isSame(events[0], events[1]);
}

export function isHeartbeat(event: RecordedEvent): boolean {
  return event.kind === 'message' && event.topic === 'heartbeat';
}

/** Whether the event is a caption of the form "Move 3: …", which announces a scripted action of the simulation. */
export function isMove(event: PlayedEvent | undefined): event is Extract<PlayedEvent, { kind: 'note' }> {
  return event?.kind === 'note' && /^Move \d+:/.test(event.text);
}

/** Whether a playback step has a scripted action (see `isMove`), a fault, a new leader or a violated guarantee. */
export function isLandmark({ events }: Step): boolean {
  return events.some((event) =>
    event?.kind === 'role'
      ? event.role === 'leader'
      : ['process', 'cut', 'mend', 'broken'].includes(event?.kind ?? '') || isMove(event),
  );
}

export function formatEvent(event: PlayedEvent): string {
  if (event.kind !== 'arrival') return describeEvent(event);
  const { from, to, text, atMs } = event.message;
  return `${to} receives a delayed message that ${from} sent ${formatTime(event.atMs - atMs)} ago: ${text}`;
}

const milliseconds = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });

export function formatTime(ms: number): string {
  return `${milliseconds.format(ms)} ms`;
}
