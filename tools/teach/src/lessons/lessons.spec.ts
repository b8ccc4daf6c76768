import { existsSync } from 'node:fs';
import { inWorkspace } from '@toystore/simulate/workspace';
import { lecture } from './lecture.js';
import { listRules, taughtCalled } from './lessons.js';
import { smallRaft } from './small-raft.js';
import { findShortest } from './small-world.js';

describe('the lecture', () => {
  it('names planted bugs of the table, promises of their campaigns, and files that exist', () => {
    const rules = listRules();

    expect(rules.map(({ name }) => name)).toEqual(lecture.flatMap(({ chapters }) => chapters.map(({ bug }) => bug)));
    expect(
      rules.filter(({ file, promise }) => !existsSync(inWorkspace(file)) || promise.endsWith('undefined')),
    ).toEqual([]);
  });

  it('finds a rule by its number, and says what a wrong name may have meant', () => {
    expect(taughtCalled('3').mutant.name).toBe('vote-sent-before-durable');
    expect(() => taughtCalled('0')).toThrow("'rules' lists 1 to");
    expect(() => taughtCalled('old-term-comit')).toThrow("Did you mean 'old-term-commit'?");
  });

  it('finds no harm in any two moves of a Raft that has all its rules', async () => {
    const kinds = smallRaft.moves.map(({ kind }) => kind);

    expect(await findShortest({ ...smallRaft, movesMax: 2 }, kinds)).toBeUndefined();
  });
});
