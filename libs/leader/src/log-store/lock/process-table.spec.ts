import { describe, expect, it } from '@jest/globals';
import { parseProcStat, systemProcessTable } from './process-table.js';
import type { ProcessLookup } from './process-table.js';

const running = (started: string | undefined): ProcessLookup => ({ kind: 'running', started });
const gone: ProcessLookup = { kind: 'gone' };

describe('parseProcStat', () => {
  const stat = (state: string) => `42 (a (strange) name) ${state} 1 42 42 0 -1 0 0 0 0 0 0 0 0 0 20 0 11 0 123456 0 0`;

  it.each<[string, string, number, ProcessLookup]>([
    ['reports a sleeping process as running', 'S', 1, running('123456')],
    ['reports a stopped process as running', 'T', 1, running('123456')],
    ['reports a zombie process as gone', 'Z', 1, gone],
    [
      'reports a zombie process as running while another of its threads may still be writing',
      'Z',
      2,
      running('123456'),
    ],
  ])('%s', (_, state, threads, expected) => {
    expect(parseProcStat(stat(state), () => threads)).toEqual(expected);
  });
});

describe('systemProcessTable', () => {
  it('reports the current process as running, with the same start time as self()', () => {
    const { pid, started } = systemProcessTable.self();

    expect(pid).toBe(process.pid);
    expect(systemProcessTable.look(pid)).toEqual({ kind: 'running', started });
  });

  it('reports an impossible pid as gone', () => {
    expect(systemProcessTable.look(2 ** 30)).toEqual({ kind: 'gone' });
  });

  it('finds the current process with search(), unless a machine-wide search is unavailable', () => {
    const self = systemProcessTable.self();
    const found = systemProcessTable.search?.(self);

    expect([undefined, { kind: 'running', started: self.started }]).toContainEqual(found);
    if (found !== undefined) {
      expect(systemProcessTable.search?.({ ...self, started: '1' })).toEqual({ kind: 'gone' });
    }
  });
});
