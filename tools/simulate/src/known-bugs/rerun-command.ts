import type { Evidence } from './known-bug.js';

export const scenarioFolder = 'libs/raft/src/testing/scenarios/';

/** The command that runs this test or mutant and nothing else. */
export function rerunCommand(evidence: Evidence): string {
  if ('mutant' in evidence) {
    const command = evidence.campaign === 'raft' ? 'mutants --no-random' : 'order-mutants';
    return `npm run simulate -- ${command} --only '${evidence.mutant}'`;
  }
  const { file, title } = evidence;
  const spec = file.startsWith(scenarioFolder) ? `${scenarioFolder}scenarios.spec.ts` : file;
  return `npx jest ${spec} --testNamePattern='${titlePattern(title)}'`;
}

/** What jest has to match: the longest part of a title that no row of a test table fills in. */
export function titlePattern(title: string): string {
  const [longest = ''] = title.split(/%[a-z]|\$\w+/).sort((one, other) => other.length - one.length);
  // A quote would end the argument in the shell; any character may stand in its place.
  const pattern = longest
    .trim()
    .replaceAll(/[\\^$*+?()[\]{}|]/g, '\\$&')
    .replaceAll("'", '.');
  // Another title may begin with this one.
  return title.endsWith(longest) ? `${pattern}$` : pattern;
}
