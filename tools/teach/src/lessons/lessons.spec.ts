import { existsSync } from 'node:fs';
import { inWorkspace } from '@toystore/simulate/workspace';
import { lecture } from './lecture.js';
import { listRules, taughtCalled } from './lessons.js';
import { smallRaft } from './small-raft.js';
import { findShortest } from './small-world.js';

describe('the Raft lecture, which shows what breaks without each rule', () => {
  it('refers only to injected bugs, guarantees and files that exist', () => {
    const rules = listRules();

    expect(rules.map(({ name }) => name)).toEqual(lecture.flatMap(({ chapters }) => chapters.map(({ bug }) => bug)));
    expect(
      rules.filter(({ file, promise }) => !existsSync(inWorkspace(file)) || promise.endsWith('undefined')),
    ).toEqual([]);
  });

  it('finds a rule by its number, and suggests the closest match for an unknown name', () => {
    expect(taughtCalled('3').mutant.name).toBe('vote-sent-before-durable');
    expect(() => taughtCalled('0')).toThrow("'rules' lists 1 to");
    expect(() => taughtCalled('old-term-comit')).toThrow("Did you mean 'old-term-commit'?");
  });

  it('finds no violation in the correct Raft for any sequence of two simulated actions', async () => {
    const kinds = smallRaft.moves.map(({ kind }) => kind);

    expect(await findShortest({ ...smallRaft, movesMax: 2 }, kinds)).toBeUndefined();
  });
});
