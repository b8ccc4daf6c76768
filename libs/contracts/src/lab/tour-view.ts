/** One step of the guided tour: an action that the lab performs on the store, with an explanation. */
export interface TourStep {
  readonly id: string;
  readonly title: string;
  /** What the user should watch during the step. */
  readonly look: string;
  /** Why the store tolerates the action. */
  readonly why: string;
}

export interface TourResult {
  /** Whether the store behaved as the step describes. */
  readonly ok: boolean;
  readonly found: string;
}
