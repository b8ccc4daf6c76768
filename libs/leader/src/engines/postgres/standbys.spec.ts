import { describe, expect, it } from '@jest/globals';
import { type ReplicationClient, riskOfFailover } from './standbys.js';

const standby: ReplicationClient = { name: 's1', state: 'streaming', sync: 'async', replays: true, database: null };
const archive: ReplicationClient = { ...standby, name: 'pg_receivewal', replays: false };
const subscriber: ReplicationClient = { ...standby, name: 'debezium', database: 5 };
const seen = (client: ReplicationClient, sync: string): ReplicationClient => ({ ...client, sync });
/** Blanks the fields of a replication client that PostgreSQL hides from an unprivileged role. */
const masked = (client: ReplicationClient): ReplicationClient => ({
  ...client,
  state: null,
  sync: null,
  replays: false,
});

const risk = (synchronous: string, ...clients: readonly ReplicationClient[]): string | undefined =>
  riskOfFailover({ clients, synchronous, role: 'app' }, undefined);

describe('the check whether a PostgreSQL failover could lose writes', () => {
  it.each<[string, string, readonly ReplicationClient[]]>([
    ['there are no replication clients', '', []],
    ['the only replication clients are a WAL archiver and a logical subscriber', '', [archive, subscriber]],
    [
      'an unprivileged role sees only a WAL archiver and a logical subscriber',
      '',
      [masked(archive), masked(subscriber)],
    ],
    [
      'a backup is taken',
      '',
      [
        { ...standby, state: 'backup' },
        { ...archive, name: 'pg_basebackup' },
      ],
    ],
    ['a standby is synchronous', '*', [seen(standby, 'sync'), seen(archive, 'potential')]],
    ['a synchronous standby is configured but the role may not see its state', 's1', [masked(standby)]],
    ['the synchronous standby is disconnected', 's2', [standby]],
    ['a WAL archiver is synchronous and there is no standby', '*', [seen(archive, 'sync')]],
    [
      'commits wait for two replication clients, one of which is a standby',
      'FIRST 2 (*)',
      [seen(archive, 'sync'), seen(standby, 'sync')],
    ],
    [
      'commits wait for any two of a WAL archiver and two standbys',
      'ANY 2 (*)',
      [archive, standby, standby].map((each) => seen(each, 'quorum')),
    ],
  ])('reports no risk when %s', (_what, synchronous, clients) => {
    expect(risk(synchronous, ...clients)).toBeUndefined();
  });

  it.each<[string, RegExp, string, readonly ReplicationClient[]]>([
    ['no standby is synchronous', /1 standby, none of them synchronous.*acceptLoss/, '', [standby]],
    ['an asynchronous standby is still catching up', /1 standby/, '', [{ ...standby, state: 'catchup' }]],
    [
      'the role lacks the privilege to check the standby',
      /"app" lacks the privilege to check.*pg_read_all_stats \(or pg_monitor\).*acceptLoss/,
      '',
      [masked(standby)],
    ],
    [
      'commits wait only for a WAL archiver, not for the standby',
      /only for pg_receivewal,/,
      '*',
      [seen(archive, 'sync'), seen(standby, 'potential')],
    ],
    [
      'commits wait for either a logical subscriber or a standby',
      /only for debezium,/,
      'ANY 1 (*)',
      [subscriber, standby].map((each) => seen(each, 'quorum')),
    ],
  ])('reports a risk when %s', (_what, message, synchronous, clients) => {
    expect(risk(synchronous, ...clients)).toMatch(message);
  });
});
