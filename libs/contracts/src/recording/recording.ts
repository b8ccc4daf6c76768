/** The version of the format that this release writes and reads. */
export const recordingVersion = 1;

/** What a reader takes of a recording; it reports whatever is beyond. Lengths are in characters. */
export const recordingLimits = {
  lengthMax: 32_000_000,
  eventsMax: 100_000,
  nodesMax: 64,
  nameLengthMax: 100,
  textLengthMax: 2_000,
  entriesPerEventMax: 10_000,
} as const;

export const nodeKinds = ['replica', 'catalog', 'frontend', 'client'] as const;
export const messageTopics = ['vote', 'heartbeat', 'entries', 'order', 'cache', 'other'] as const;
export const processStates = ['running', 'paused', 'dead'] as const;
export const valueTopics = ['cache', 'stock', 'order'] as const;

/** One lane of the picture. */
export interface RecordedNode {
  readonly name: string;
  readonly kind: (typeof nodeKinds)[number];
}

/** The first line of a recording, beside `"recording": 1`. */
export interface RecordingHeader {
  readonly title: string;
  /** Whether times are virtual or were read from a clock. */
  readonly world: 'virtual' | 'live';
  /** All run at first, with empty logs. */
  readonly nodes: readonly RecordedNode[];
  /** What runs it again. */
  readonly command?: string;
}

/** What happened, without the time. */
export type Happening =
  /** Sent at the event's time. `heardMs` is null for a message that never arrived. */
  | {
      readonly kind: 'message';
      readonly from: string;
      readonly to: string;
      readonly topic: (typeof messageTopics)[number];
      readonly isAnswer: boolean;
      readonly text: string;
      /** A short form of `text` for the message's arrow. */
      readonly label?: string;
      readonly heardMs: number | null;
      /** A short label that highlights the message in the picture, such as `stale read: 7`. */
      readonly mark?: string;
    }
  /** `role`: `follower`, `candidate`, `leader`, or another word. */
  | { readonly kind: 'role'; readonly node: string; readonly role: string; readonly term: number }
  | { readonly kind: 'vote'; readonly node: string; readonly candidate: string; readonly term: number }
  /** From `index` on, the log holds entries of these terms and no others. */
  | {
      readonly kind: 'entries';
      readonly node: string;
      readonly index: number;
      readonly terms: readonly number[];
      /** The command of each entry, such as `x=1`, in the order of `terms`. */
      readonly values?: readonly string[];
    }
  | { readonly kind: 'commit'; readonly node: string; readonly index: number }
  | { readonly kind: 'process'; readonly node: string; readonly state: (typeof processStates)[number] }
  /** `oneWay`: only what `from` sends to `to`. */
  | { readonly kind: 'cut' | 'mend'; readonly from: string; readonly to: string; readonly oneWay: boolean }
  /** What a node holds under a key from now on; null: nothing any more. */
  | {
      readonly kind: 'value';
      readonly node: string;
      readonly topic: (typeof valueTopics)[number];
      readonly key: string;
      readonly value: string | null;
    }
  /** A whole sentence. `node`: the lane it belongs to. */
  | { readonly kind: 'note'; readonly node?: string; readonly text: string }
  | { readonly kind: 'broken'; readonly promise: string; readonly text: string }
  /** The last line: a file without it was cut short. */
  | { readonly kind: 'end'; readonly text: string };

/** One line after the header. `atMs` counts from the start of the run and never decreases. */
export type RecordedEvent = Happening & { readonly atMs: number };

/** One run, simulated or live. */
export interface Recording extends RecordingHeader {
  readonly events: readonly RecordedEvent[];
}
