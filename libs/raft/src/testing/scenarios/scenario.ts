import { PropertyViolation } from '../checkers/checker.js';

/**
 * A scripted situation that randomized simulations rarely produce. `run` returns normally on a correct Raft core, and
 * otherwise throws an error that describes the violation.
 */
export interface Scenario {
  readonly name: string;
  readonly run: () => void;
}

/** @throws PropertyViolation if `holds` is false. */
export function expectThat(holds: boolean, what: string): void {
  if (!holds) throw new PropertyViolation('Scenario', `not so: ${what}`);
}
