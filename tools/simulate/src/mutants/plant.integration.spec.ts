import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it } from '@jest/globals';
import { inWorkspace } from '../workspace.js';
import { plant, withMutant } from './plant.js';

const file = 'libs/raft/dist/quorum.js';
const path = inWorkspace(file);

describe('a bug that is injected into the built code by text replacement (a mutant)', () => {
  it('replaces one match in one file, and treats the replacement as literal text', () => {
    const mutant = { name: 'bug', edits: [[file, 'b', '$&'] as const] };

    expect(withMutant(mutant, { path, text: 'abc' })).toBe('a$&c');
    expect(withMutant(mutant, { path: `${path}.map`, text: 'abc' })).toBe('abc');
  });

  it.each([
    ['does not occur in the file', file, 'what nobody wrote', `${file} has no match`],
    ['occurs twice in the file', file, 'export function', `${file} has 2 matches`],
    ['is in a file that has not been built', 'libs/raft/dist/none.js', 'export', 'Build first'],
  ])('is rejected when the text to replace %s', (_, where, find, message) => {
    expect(() => plant({ name: 'bug', edits: [[where, find, '']] })).toThrow(message);
  });

  it('applies to a process, its worker threads and its child processes, and leaves the file on disk unchanged', async () => {
    const before = readFileSync(path, 'utf8');
    const planted = plant({ name: 'bug', edits: [[file, '//# source', "console.log('bug'); //"]] });
    const script = `
      import(${JSON.stringify(pathToFileURL(path))});
      new worker_threads.Worker(${JSON.stringify(path)}, { execArgv: [] });
      child_process.spawn(process.execPath, [${JSON.stringify(path)}], { stdio: 'inherit' });`;

    const { stdout } = await promisify(execFile)(process.execPath, ['-e', script], { env: planted });

    expect(stdout).toBe('bug\n'.repeat(3));
    expect(readFileSync(path, 'utf8')).toBe(before);
  });
});
