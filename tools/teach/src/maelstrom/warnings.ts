/** A deviation from the protocol that does not end the schedule. */
export interface Warning {
  readonly text: string;
  readonly count: number;
  /** The first occurrence. */
  readonly example: string;
}

/** @param text the same for every occurrence of a kind of deviation. */
export type Warn = (text: string, example: string) => void;

const exampleLengthMax = 240;

/** Counts warnings by their text, so that a mistake in every message is reported once. */
export class Warnings {
  private readonly byText = new Map<string, Warning>();

  readonly warn: Warn = (text, example) => {
    const known = this.byText.get(text) ?? { text, count: 0, example: example.slice(0, exampleLengthMax) };
    this.byText.set(text, { ...known, count: known.count + 1 });
  };

  get all(): readonly Warning[] {
    return [...this.byText.values()];
  }
}
