import { describe, expect, it } from '@jest/globals';
import { classifyHolder } from './classify-holder.js';
import type { LockEvidence, Verdict } from './classify-holder.js';
import type { ProcessIdentity, ProcessLookup } from './process-table.js';

const self: ProcessIdentity = { pid: 1, host: 'h', started: '10', boot: 'b', pidSpace: 'p' };
const running = (started: string | undefined): ProcessLookup => ({ kind: 'running', started });
const onWindows = { started: undefined, boot: undefined, pidSpace: undefined };
const gone: ProcessLookup = { kind: 'gone' };

type Case = [string, Partial<ProcessIdentity>, ProcessLookup, Verdict, LockEvidence?];

describe('classifyHolder, which classifies the holder of a lock file as alive, dead or on another host,', () => {
  it.each<Case>([
    ['the same run of the same process', {}, running('7'), 'alive'],
    ['a pid that does not exist', {}, gone, 'dead'],
    ['a pid that was given to another process', {}, running('8'), 'dead'],
    ['a holder from before the last reboot', { boot: 'earlier' }, running('7'), 'dead'],
    ['a system without start times', { started: undefined }, running(undefined), 'alive'],
    ['a running local holder from before the host name changed', { host: 'old' }, running('7'), 'alive'],
    ['a killed local holder from before the host name changed', { host: 'old' }, gone, 'dead'],
    ['another machine', { host: 'x', boot: 'x' }, gone, 'elsewhere'],
    [
      'another machine whose disk is now attached to this machine',
      { host: 'x', boot: 'x' },
      running('7'),
      'dead',
      { isOnOwnDisk: true },
    ],
    ['another machine that holds the lock over the network', { boot: 'x' }, gone, 'alive', { kernelLock: 'held' }],
    [
      'another machine whose kernel lock is not visible on this machine',
      { host: 'x', boot: 'x' },
      gone,
      'elsewhere',
      { kernelLock: 'free' },
    ],
    ['another container that runs', { pidSpace: 'q' }, gone, 'alive', { kernelLock: 'held' }],
    ['another container that is gone', { pidSpace: 'q' }, running('7'), 'dead', { kernelLock: 'free' }],
    ['another container without a kernel lock', { pidSpace: 'q' }, gone, 'elsewhere'],
    ['a lock file of an earlier version with this host name', { pidSpace: undefined }, gone, 'dead'],
    ['a lock file of an earlier version with another host name', { pidSpace: undefined, host: 'x' }, gone, 'elsewhere'],
    ['another host name on a system without boot ids', { boot: undefined, host: 'x' }, gone, 'elsewhere'],
    ['a Windows process, seen from WSL', onWindows, gone, 'elsewhere'],
  ])(
    'decides by host name, boot id, pid, process start time and kernel lock (case: %s)',
    (_, ...[holder, lookup, verdict, evidence]) => {
      const table = { self: () => self, look: () => lookup };

      const classified = classifyHolder(
        { pid: 7, host: 'h', started: '7', boot: 'b', pidSpace: 'p', ...holder },
        table,
        evidence,
      );

      expect(classified).toBe(verdict);
    },
  );

  it.each([
    ['this Mac', 'mac-1', 'dead'],
    ['another Mac', 'mac-2', 'elsewhere'],
  ])('recognizes %s by its hardware if the boot id and the host name differ', (_, machine, verdict) => {
    const mac = { pid: 7, host: 'laptop-2.local', machine: 'mac-1', started: undefined, boot: 'second' };
    const table = { self: () => mac, look: () => running(undefined) };

    expect(classifyHolder({ ...mac, host: 'laptop.local', machine, boot: 'first' }, table)).toBe(verdict);
  });

  it('treats a holder in WSL as being on another host when it checks from Windows, instead of as dead because Windows lacks that pid', () => {
    const table = { self: () => ({ ...self, ...onWindows }), look: () => gone };

    expect(classifyHolder(self, table)).toBe('elsewhere');
  });

  it.each<[ProcessLookup, Verdict]>([
    [running('7'), 'alive'],
    [gone, 'dead'],
  ])(
    'classifies a holder in another container by searching all processes of the machine (search result: %j)',
    (found, verdict) => {
      const table = { self: () => self, look: () => gone, search: () => found };

      expect(classifyHolder({ pid: 7, host: 'x', started: '7', boot: 'b' }, table)).toBe(verdict);
    },
  );
});
