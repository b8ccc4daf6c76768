/** What a verdict can name. */
export const maelstromPromises = {
  Linearizability:
    'Each operation takes effect at one moment between its request and its answer; one that was refused takes none.',
  Checkable: 'Few enough operations are unanswered at once for the history to be decided.',
  Liveness:
    'A write, a read and a cas each succeed before the faults and after them, and every key can be read at the end.',
  Protocol:
    'Each line on stdout is one JSON message with src, dest and body, and an answer fits its request. Logs go to stderr.',
  'No Crash': 'A node runs until it is killed.',
  'No Hang': 'A node answers init, and speaks again after the faults. Flush stdout after each line.',
  'No Flood': 'A node writes a bounded amount.',
  'Bounded Memory': 'A node and its children stay within their memory.',
} as const;

/** Ends the schedule with a verdict. @param node whose stderr may say why. */
export type Fail = (promise: keyof typeof maelstromPromises, detail: string, node?: string) => void;
