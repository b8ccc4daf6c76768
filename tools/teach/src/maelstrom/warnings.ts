/** A violation of the Maelstrom protocol that is reported but does not stop the test run. */
export interface Warning {
  readonly text: string;
  readonly count: number;
  /** The details of the first occurrence of this warning. */
  readonly example: string;
}

/** @param text describes the kind of protocol violation. Warnings with equal text are counted together. */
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
