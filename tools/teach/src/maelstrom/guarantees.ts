/** The properties that a Maelstrom test run can report as violated, each with its explanation. */
export const maelstromGuarantees = {
  Linearizability:
    'Each operation takes effect at one moment between its request and its response. A rejected operation has no effect.',
  Checkable: 'Few enough operations are pending concurrently for the checker to decide the history.',
  Liveness:
    'A write, a read and a cas each succeed before the faults and after them, and every key can be read at the end.',
  Protocol:
    'Each line on stdout is one JSON message with src, dest and body, and a response matches its request. Logs go to stderr.',
  'No Crash': 'A node runs until it is killed.',
  'No Hang': 'A node responds to init, and sends messages again after the faults. Flush stdout after each line.',
  'No Flood': 'A node writes a bounded amount of output.',
  'Bounded Memory': 'A node and its child processes stay within the memory limit.',
} as const;

/** Fails the run for violating a guarantee. @param node the node whose stderr may explain the failure */
export type Fail = (promise: keyof typeof maelstromGuarantees, detail: string, node?: string) => void;
