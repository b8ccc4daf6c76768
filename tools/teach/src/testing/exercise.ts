import { readFileSync } from 'node:fs';

export type Change = readonly [find: string, replace: string];

export const manual = readFileSync(new URL('../../../../docs/teaching/grading.md', import.meta.url), 'utf8');
const starter = readFileSync(new URL('../../src/own-raft/starter/raft.ts', import.meta.url), 'utf8');

/** Returns the fenced block of the manual that has this name in its info string. */
export function example(name: string): string {
  const block = new RegExp(`^\`\`\`\\w+ \\[${name}\\]\n([^]*?)\`\`\``, 'm').exec(manual)?.[1];
  if (block === undefined) throw new Error(`The manual has no example named ${name}.`);
  return block;
}

function changeIn(diff: string): Change {
  const side = (sign: string): string =>
    diff
      .split('\n')
      .filter((line) => line.startsWith(sign))
      .map((line) => line.slice(1))
      .join('\n');
  return [side('-'), side('+')];
}

/** The guarantee that the starter code violates at each step of the exercise, as the manual lists them. */
export const verdicts = [...manual.matchAll(/^\d\. \*\*(.+?)\.\*\*/gm)].map(([, verdict = '']) => verdict);

/** The code change that solves each exercise step, read from the manual's code block named after its guarantee. */
export const solutions = verdicts.map((verdict) => changeIn(example(verdict.toLowerCase().replaceAll(' ', '-'))));

/** Returns the exercise's incomplete Raft implementation (`starter/raft.ts`) with these text replacements applied. */
export function starterWith(changes: readonly Change[]): string {
  return changes.reduce((source, [find, replace]) => {
    const parts = source.split(find);
    if (parts.length !== 2) throw new Error(`The starter has this ${parts.length - 1} times, not once: ${find}`);
    return parts.join(replace);
  }, starter);
}
