/** The version of the recording file format that this release writes and reads. */
export const recordingVersion = 1;

/** The limits of a recording. The reader skips and reports anything that exceeds them. Lengths are in characters. */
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

/** A node, which the player draws as one lane of the diagram. */
export interface RecordedNode {
  readonly name: string;
  readonly kind: (typeof nodeKinds)[number];
}

/** The first line of a recording. That line also contains the format version, `"recording": 1`. */
export interface RecordingHeader {
  readonly title: string;
  /** Whether the timestamps come from virtual time or from a real clock. */
  readonly world: 'virtual' | 'live';
  /** The nodes of the run. Each is initially running and has an empty log. */
  readonly nodes: readonly RecordedNode[];
  /** The shell command that repeats the run. */
  readonly command?: string;
}

/** An event without its timestamp. */
export type Happening =
  /** A message that is sent at the event's time. `heardMs` is its arrival time, or null if it never arrived. */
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
      /** A short label that highlights the message in the diagram, such as `stale read: 7`. */
      readonly mark?: string;
    }
  /** A node changed its role. `role` is usually `follower`, `candidate` or `leader`, but may be any word. */
  | { readonly kind: 'role'; readonly node: string; readonly role: string; readonly term: number }
  | { readonly kind: 'vote'; readonly node: string; readonly candidate: string; readonly term: number }
  /** From `index` on, the node's log now consists of exactly one entry for each element of `terms`. */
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
  /** A link is cut or restored. With `oneWay`, only messages from `from` to `to` are affected. */
  | { readonly kind: 'cut' | 'mend'; readonly from: string; readonly to: string; readonly oneWay: boolean }
  /** The node now stores `value` under `key`. A null value means that the key was removed. */
  | {
      readonly kind: 'value';
      readonly node: string;
      readonly topic: (typeof valueTopics)[number];
      readonly key: string;
      readonly value: string | null;
    }
  /** A remark, as a full sentence. The diagram shows it on the timeline of `node`. */
  | { readonly kind: 'note'; readonly node?: string; readonly text: string }
  /** The guarantee named in `promise` is violated. */
  | { readonly kind: 'broken'; readonly promise: string; readonly text: string }
  /**
   * The last line of a recording. A file without it is truncated. In the file, this event also has a `checksum`, which
   * reveals an edit but is not a signature.
   */
  | { readonly kind: 'end'; readonly text: string };

/** One line after the header. `atMs` counts from the start of the run and never decreases. */
export type RecordedEvent = Happening & { readonly atMs: number };

/**
 * One run, simulated or live. Its file is JSON Lines: the header, and then one event per line in the order of time.
 * `writeRecording` and `readRecording` convert between the two, in Node.js and in browsers.
 *
 * @example
 * {"recording":1,"title":"An election","world":"virtual","nodes":[{"name":"a","kind":"replica"}]}
 * {"atMs":12.5,"kind":"role","node":"a","role":"leader","term":1}
 */
export interface Recording extends RecordingHeader {
  readonly events: readonly RecordedEvent[];
}
