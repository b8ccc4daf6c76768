/** The category of a traced message. `vote` covers both RequestVote and PreVote. */
export type TracedMessageKind = 'vote' | 'heartbeat' | 'entries' | 'other';

/** One Raft message between two replicas, as observed by its sender or its receiver. */
export interface TracedMessage {
  readonly from: string;
  readonly to: string;
  readonly kind: TracedMessageKind;
  readonly isAnswer: boolean;
  /** The id of the request. A response has the id of its request. */
  readonly request: number;
  /** True if the sender observed the message, and false if the receiver did. */
  readonly isSent: boolean;
  /** The time of the observation on the machine's clock, in ms. */
  readonly atMs: number;
  readonly text: string;
}

/** The tail of one replica's log, and the messages that the replica has sent and received. */
export interface MessageTrace {
  readonly replica: string;
  readonly nowMs: number;
  /** The most recent entries on the replica's disk. */
  readonly entries: readonly { readonly index: number; readonly term: number }[];
  /** The latest commit index that the replica has received or sent in a message. */
  readonly commitIndex: number;
  readonly notes: readonly TracedMessage[];
}

/**
 * The internal route on which an order replica serves its message trace. `?since=` selects the messages after that
 * time. The replica records messages only while a client polls this route.
 */
export const messageTracePath = '/message-trace';
