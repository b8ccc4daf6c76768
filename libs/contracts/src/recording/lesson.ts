/** A rule of the protocol that can be removed to show why it is needed. */
export interface Rule {
  /** The name of the planted bug that removes the rule. */
  readonly name: string;
  /** The heading under which the rule is listed. */
  readonly subject: string;
  readonly sentence: string;
  /** The section of a paper, or of the documentation, that states the rule. */
  readonly source: string;
  /** The file that implements the rule, relative to the repository root. */
  readonly file: string;
  /** What the code does without the rule. */
  readonly without: string;
  /** The guarantee that is violated without the rule. */
  readonly promise: string;
}

/** One schedule of events that is run twice: without a rule and with it. */
export interface Lesson {
  readonly rule: Rule;
  /** Why the rule is needed, explained with this schedule as the example. */
  readonly why?: string;
  /** A description of the events that the two recordings omit. */
  readonly leftOut?: string;
  /** One sentence that describes how this schedule of events was found. */
  readonly found: string;
  /** The recording of the run without the rule, as text. It contains a `broken` event. */
  readonly withoutRule: string;
  /** The recording of the run with the rule, as text. It contains no `broken` event. */
  readonly withRule: string;
}
