/** One step of the demo's guided tour: an action that is performed on the running toy store, with an explanation. */
export interface TourStep {
  readonly id: string;
  readonly title: string;
  /** What the user should watch during the step. */
  readonly look: string;
  /** Explains to the user why the store keeps working despite this step's action. */
  readonly why: string;
}

export interface TourResult {
  /** Whether the store behaved as the step describes. */
  readonly ok: boolean;
  readonly found: string;
}
