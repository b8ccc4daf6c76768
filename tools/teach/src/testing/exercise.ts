import { readFileSync } from 'node:fs';

export type Change = readonly [find: string, replace: string];

export const manual = readFileSync(new URL('../../../../docs/your-own-raft.md', import.meta.url), 'utf8');
const starter = readFileSync(new URL('../../src/own-raft/starter/raft.ts', import.meta.url), 'utf8');

/** The steps of the exercise as the manual prints them: the verdict, and the diff under its solution's heading. */
export const steps = [...manual.matchAll(/^### (\d)\. (.+)$/gm)].map(([, number = '', promise = '']) => {
  const diff = new RegExp(`^### Solution ${number}$[^]*?\`\`\`diff\n([^]*?)\`\`\``, 'm').exec(manual)?.[1];
  if (diff === undefined) throw new Error(`The manual has no solution for step ${number} of the exercise.`);
  const side = (sign: string): string =>
    diff
      .split('\n')
      .filter((line) => line.startsWith(sign))
      .map((line) => line.slice(1))
      .join('\n');
  return { promise, mend: [side('-'), side('+')] as Change };
});

export const solutions = steps.map(({ mend: solution }) => solution);

/** The source of the starter after these changes. */
export function starterWith(changes: readonly Change[]): string {
  return changes.reduce((source, [find, replace]) => {
    const parts = source.split(find);
    if (parts.length !== 2) throw new Error(`The starter has this ${parts.length - 1} times, not once: ${find}`);
    return parts.join(replace);
  }, starter);
}
