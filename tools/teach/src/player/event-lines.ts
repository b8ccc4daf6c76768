import { describeEvent, type RecordedEvent } from '@toystore/demo/recording';

/** A message that takes longer than this is printed with its arrival time. */
const lateMs = 10;

export function isHeartbeat(event: RecordedEvent): boolean {
  return event.kind === 'message' && event.topic === 'heartbeat';
}

export function timeOf({ atMs }: Pick<RecordedEvent, 'atMs'>): string {
  return `${atMs.toFixed(1).padStart(9)} ms`;
}

export function formatEvent(event: RecordedEvent): string {
  const heardMs = (event.kind === 'message' ? event.heardMs : null) ?? event.atMs;
  return (
    printable(describeEvent(event)) + (heardMs - event.atMs > lateMs ? ` (arrives at ${heardMs.toFixed(1)} ms)` : '')
  );
}

/** Neutralizes control characters, so that text from a file cannot control the terminal. */
export function printable(text: string): string {
  return text.replaceAll(/\p{Cc}/gu, ' ');
}
