/** A rule that can be taken out. */
export interface Rule {
  /** The name of the planted bug that removes the rule. */
  readonly name: string;
  /** The heading under which it is listed. */
  readonly subject: string;
  readonly sentence: string;
  /** A section of a paper, or of the documentation. */
  readonly source: string;
  /** Where the code has it, from the root of the repository. */
  readonly file: string;
  /** What the code does without the rule. */
  readonly without: string;
  /** What breaks then. */
  readonly promise: string;
}

/** One schedule, run without a rule and with it. */
export interface Lesson {
  readonly rule: Rule;
  /** Why the rule is there, told along this schedule. */
  readonly why?: string;
  /** Which events of the runs the recordings omit. */
  readonly leftOut?: string;
  /** How the schedule was found, in a sentence. */
  readonly found: string;
  /** The text of a recording, which has a `broken` event. */
  readonly withoutRule: string;
  /** The text of a recording, which has none. */
  readonly withRule: string;
}
