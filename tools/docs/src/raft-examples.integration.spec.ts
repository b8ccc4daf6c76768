import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { simulate } from '@quorumkit/raft/testing';

describe('the simulate() examples in the manual', () => {
  const page = readFileSync(new URL('../../../docs/raft/README.md', import.meta.url), 'utf8');

  function example(name: string): string {
    const code = new RegExp(`^\`\`\`js \\[${name}\\]\\n([^]*?)^\`\`\``, 'm').exec(page)?.[1];
    if (code === undefined) throw new Error(`The manual has no example named ${name}.`);
    return code.replace(/^import .*\n/gm, '');
  }

  /** Runs the examples as one program, and returns the lines that it prints. */
  function run(...names: readonly string[]): readonly string[] {
    const lines: string[] = [];
    const body = new Function('simulate', 'console', names.map(example).join('\n')) as (
      run: typeof simulate,
      console: { log: (line: string) => void },
    ) => void;
    body(simulate, { log: (line) => lines.push(line) });
    return lines;
  }

  it('run as printed, and find no violation in the correct state machine', () => {
    expect(run('simulate')).toEqual([
      expect.stringMatching(/^\d+ operations, \d+ elections, \d+ faults: all sold once$/),
    ]);
  });

  it('find the bug in the deliberately faulty state machine, and report the same failure when the run is replayed', () => {
    const [, ...lines] = run('simulate', 'replay');

    expect(lines).toHaveLength(2);
    expect(lines[0]).toMatch(/^State Machine Safety|^Same Result|^Error/);
    expect(lines[1]).toBe(lines[0]);
  });
});
