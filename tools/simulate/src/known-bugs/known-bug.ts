import { existsSync, readFileSync } from 'node:fs';
import { inWorkspace } from '../workspace.js';

/** A failure of another system, and the tests that would detect the same failure here. */
export interface KnownBug {
  readonly situation: string;
  /** `project#number` is an issue or a pull request. § is a section of the Raft paper or of Ongaro's dissertation. */
  readonly source: string;
  readonly consequence: string;
  readonly evidence: readonly Evidence[];
}

export type Evidence =
  /** A test and its title. In `libs/raft/src/testing/scenarios`, the title is the name of a directed scenario. */
  | { readonly file: string; readonly title: string }
  /** A mutant that reproduces the failure. */
  | { readonly campaign: 'raft' | 'orders'; readonly mutant: string };

/** Reads the bugs of other systems that the test suite `campaign` checks for, grouped by subject. */
export function knownBugsOf(campaign: string): Readonly<Record<string, readonly KnownBug[]>> {
  const file = inWorkspace(`tools/simulate/known-bugs/${campaign}.json`);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Record<string, KnownBug[]>) : {};
}
