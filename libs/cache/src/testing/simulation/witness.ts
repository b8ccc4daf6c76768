/** What a message of a model says. */
export interface Words {
  readonly topic: 'cache' | 'heartbeat';
  readonly isAnswer: boolean;
  readonly text: string;
}

/** Is told what happens in a model, for a recording. Changes nothing. */
export interface Witness {
  now: () => number;
  declare(kind: 'catalog' | 'frontend', names: readonly string[]): void;
  /** `look` tells of states, whenever the witness asks. */
  watch(look: () => void): void;
  /** @returns what to call when the message arrives */
  send(from: string, to: string, words: Words): () => void;
  process(node: string, state: 'running' | 'paused' | 'dead'): void;
  links<Name extends string>(names: readonly Name[], isCut: (from: Name, to: Name) => boolean): void;
  value(held: { node: string; topic: 'cache'; key: string; value: string | null }): void;
  note(text: string, node?: string): void;
}

export const asks = (text: string, topic: Words['topic'] = 'cache'): Words => ({ topic, isAnswer: false, text });
export const answers = (text: string, topic: Words['topic'] = 'cache'): Words => ({ topic, isAnswer: true, text });

/** `arrive`, with the witness told of the message now and of its arrival then. */
export function witnessed(
  witness: Witness | undefined,
  [from, to, words]: readonly [from: string, to: string, words: Words],
  arrive: () => void,
): () => void {
  if (witness === undefined) return arrive;
  const heard = witness.send(from, to, words);
  return () => {
    heard();
    arrive();
  };
}
