import { describe, expect, it } from '@jest/globals';
import { type ReplicationClient, riskOfFailover } from './standbys.js';

const standby: ReplicationClient = { name: 's1', state: 'streaming', sync: 'async', replays: true, database: null };
const archive: ReplicationClient = { ...standby, name: 'pg_receivewal', replays: false };
const subscriber: ReplicationClient = { ...standby, name: 'debezium', database: 5 };
const seen = (client: ReplicationClient, sync: string): ReplicationClient => ({ ...client, sync });
/** A replication client as a role without special privileges sees it. */
const masked = (client: ReplicationClient): ReplicationClient => ({
  ...client,
  state: null,
  sync: null,
  replays: false,
});

const risk = (synchronous: string, ...clients: readonly ReplicationClient[]): string | undefined =>
  riskOfFailover({ clients, synchronous, role: 'app' }, undefined);

describe('a failover', () => {
  it.each<[string, string, readonly ReplicationClient[]]>([
    ['nobody follows', '', []],
    ['the log is archived, and read by others', '', [archive, subscriber]],
    ['the same is seen by a role without rights', '', [masked(archive), masked(subscriber)]],
    [
      'a backup is taken',
      '',
      [
        { ...standby, state: 'backup' },
        { ...archive, name: 'pg_basebackup' },
      ],
    ],
    ['a standby is synchronous', '*', [seen(standby, 'sync'), seen(archive, 'potential')]],
    ['nothing may be seen of a synchronous standby', 's1', [masked(standby)]],
    ['the synchronous standby is away', 's2', [standby]],
    ['the archive is synchronous, and there is no standby', '*', [seen(archive, 'sync')]],
    ['two are awaited, one of them a standby', 'FIRST 2 (*)', [seen(archive, 'sync'), seen(standby, 'sync')]],
    ['any two of three are awaited', 'ANY 2 (*)', [archive, standby, standby].map((each) => seen(each, 'quorum'))],
  ])('loses nothing when %s', (_what, synchronous, clients) => {
    expect(risk(synchronous, ...clients)).toBeUndefined();
  });

  it.each<[string, RegExp, string, readonly ReplicationClient[]]>([
    ['no standby is synchronous', /1 standby, none of them synchronous.*acceptLoss/, '', [standby]],
    ['one still catches up', /1 standby/, '', [{ ...standby, state: 'catchup' }]],
    [
      'nobody can tell',
      /"app" lacks the privilege to check.*pg_read_all_stats \(or pg_monitor\).*acceptLoss/,
      '',
      [masked(standby)],
    ],
    [
      'the archive alone is awaited',
      /only for pg_receivewal,/,
      '*',
      [seen(archive, 'sync'), seen(standby, 'potential')],
    ],
    [
      'any one of two is awaited',
      /only for debezium,/,
      'ANY 1 (*)',
      [subscriber, standby].map((each) => seen(each, 'quorum')),
    ],
  ])('may lose something when %s', (_what, message, synchronous, clients) => {
    expect(risk(synchronous, ...clients)).toMatch(message);
  });
});
