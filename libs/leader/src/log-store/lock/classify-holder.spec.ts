import { describe, expect, it } from '@jest/globals';
import { classifyHolder } from './classify-holder.js';
import type { LockEvidence, Verdict } from './classify-holder.js';
import type { ProcessIdentity, ProcessLookup } from './process-table.js';

const self: ProcessIdentity = { pid: 1, host: 'h', started: '10', boot: 'b', pidSpace: 'p' };
const running = (started: string | undefined): ProcessLookup => ({ kind: 'running', started });
const onWindows = { started: undefined, boot: undefined, pidSpace: undefined };
const gone: ProcessLookup = { kind: 'gone' };

type Case = [string, Partial<ProcessIdentity>, ProcessLookup, Verdict, LockEvidence?];

describe('classifyHolder', () => {
  it.each<Case>([
    ['the same run of the same process', {}, running('7'), 'alive'],
    ['a pid that is not there', {}, gone, 'dead'],
    ['a pid that was given to another process', {}, running('8'), 'dead'],
    ['a machine that was booted since', { boot: 'earlier' }, running('7'), 'dead'],
    ['a system without start times', { started: undefined }, running(undefined), 'alive'],
    ['a process of this machine from before it got another name', { host: 'old' }, running('7'), 'alive'],
    ['a killed one of this machine from before it got another name', { host: 'old' }, gone, 'dead'],
    ['another machine', { host: 'x', boot: 'x' }, gone, 'elsewhere'],
    ['another machine whose disk is here now', { host: 'x', boot: 'x' }, running('7'), 'dead', { isOnOwnDisk: true }],
    ['another machine that holds the lock over the network', { boot: 'x' }, gone, 'alive', { kernelLock: 'held' }],
    [
      'another machine whose lock is not seen here',
      { host: 'x', boot: 'x' },
      gone,
      'elsewhere',
      { kernelLock: 'free' },
    ],
    ['another container that runs', { pidSpace: 'q' }, gone, 'alive', { kernelLock: 'held' }],
    ['another container that is gone', { pidSpace: 'q' }, running('7'), 'dead', { kernelLock: 'free' }],
    ['another container without a kernel lock', { pidSpace: 'q' }, gone, 'elsewhere'],
    ['an earlier version under this name', { pidSpace: undefined }, gone, 'dead'],
    ['an earlier version under another name', { pidSpace: undefined, host: 'x' }, gone, 'elsewhere'],
    ['another name on a system without boot ids', { boot: undefined, host: 'x' }, gone, 'elsewhere'],
    ['a Windows process, seen from WSL', onWindows, gone, 'elsewhere'],
  ])('judges %s', (_, ...[holder, lookup, verdict, evidence]) => {
    const table = { self: () => self, look: () => lookup };

    const classified = classifyHolder(
      { pid: 7, host: 'h', started: '7', boot: 'b', pidSpace: 'p', ...holder },
      table,
      evidence,
    );

    expect(classified).toBe(verdict);
  });

  it('does not look up the pid of a WSL process on Windows', () => {
    const table = { self: () => ({ ...self, ...onWindows }), look: () => gone };

    expect(classifyHolder(self, table)).toBe('elsewhere');
  });

  it.each<[ProcessLookup, Verdict]>([
    [running('7'), 'alive'],
    [gone, 'dead'],
  ])('searches other containers where it can: %j', (found, verdict) => {
    const table = { self: () => self, look: () => gone, search: () => found };

    expect(classifyHolder({ pid: 7, host: 'x', started: '7', boot: 'b' }, table)).toBe(verdict);
  });
});
