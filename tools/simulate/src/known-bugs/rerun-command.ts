import type { Evidence } from './known-bug.js';

export const scenarioFolder = 'libs/raft/src/testing/scenarios/';

/** Returns the command that runs only this test or mutant. */
export function rerunCommand(evidence: Evidence): string {
  if ('mutant' in evidence) {
    const command = evidence.campaign === 'raft' ? 'mutants --no-random' : 'order-mutants';
    return `npm run simulate -- ${command} --only '${evidence.mutant}'`;
  }
  const { file, title } = evidence;
  const spec = file.startsWith(scenarioFolder) ? `${scenarioFolder}scenarios.spec.ts` : file;
  return `npx jest ${spec} --testNamePattern='${titlePattern(title)}'`;
}

/** Builds a Jest name pattern from the longest part of the title that has no placeholder. */
export function titlePattern(title: string): string {
  const [longest = ''] = title.split(/%[a-z]|\$\w+/).sort((one, other) => other.length - one.length);
  // Replace each quote in the test title with the regex wildcard, because a quote would end the shell argument.
  const pattern = longest
    .trim()
    .replaceAll(/[\\^$*+?()[\]{}|]/g, '\\$&')
    .replaceAll("'", '.');
  // Anchor the pattern, because this title may be a prefix of another.
  return title.endsWith(longest) ? `${pattern}$` : pattern;
}
