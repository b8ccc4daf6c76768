/** A rule of the protocol that can be removed to show why it is needed. */
export interface Rule {
  /** The name of the deliberately injected bug that removes this protocol rule. */
  readonly name: string;
  /** The heading under which the rule is listed. */
  readonly subject: string;
  readonly sentence: string;
  /** The section of a paper, or of the documentation, that states the rule. */
  readonly source: string;
  /** The file that implements the rule, relative to the repository root. */
  readonly file: string;
  /** Describes how the code behaves when this protocol rule is removed. */
  readonly without: string;
  /** The guarantee that is violated when this protocol rule is removed. */
  readonly promise: string;
}

/** A demonstration of why a protocol rule is needed: the same simulated events, run without the rule and with it. */
export interface Lesson {
  readonly rule: Rule;
  /** Why the protocol rule is needed, explained with this lesson's events as the example. */
  readonly why?: string;
  /** Describes the simulated events that are omitted from the recordings `withRule` and `withoutRule`. */
  readonly leftOut?: string;
  /** One sentence that describes how the simulated events that expose the bug were found. */
  readonly found: string;
  /** The serialized recording of the run without the rule. It contains a violated guarantee (a `broken` event). */
  readonly withoutRule: string;
  /** The serialized recording of the run with the rule. It contains no violated guarantee (no `broken` event). */
  readonly withRule: string;
}
