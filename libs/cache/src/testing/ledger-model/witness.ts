/** The description of a simulated message in a recording. */
export interface MessageLabel {
  readonly topic: 'cache' | 'heartbeat';
  readonly isAnswer: boolean;
  readonly text: string;
}

/** Observes the events of a simulation in order to record them. It does not affect the simulation. */
export interface Witness {
  now: () => number;
  declare(kind: 'catalog' | 'frontend', names: readonly string[]): void;
  /** Records that a message was sent, and returns the function to call when the message arrives. */
  send(from: string, to: string, label: MessageLabel): () => void;
  note(text: string, node?: string): void;
}

export const requestLabel = (text: string, topic: MessageLabel['topic'] = 'cache'): MessageLabel => ({
  topic,
  isAnswer: false,
  text,
});
export const responseLabel = (text: string, topic: MessageLabel['topic'] = 'cache'): MessageLabel => ({
  topic,
  isAnswer: true,
  text,
});

/** Records a sent message with `Witness.send`, and returns a wrapper of `arrive` that also records the arrival. */
export function witnessed(
  witness: Witness | undefined,
  [from, to, label]: readonly [from: string, to: string, label: MessageLabel],
  arrive: () => void,
): () => void {
  if (witness === undefined) return arrive;
  const recordArrival = witness.send(from, to, label);
  return () => {
    recordArrival();
    arrive();
  };
}
