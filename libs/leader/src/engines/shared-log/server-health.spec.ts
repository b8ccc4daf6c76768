import { describe, expect, it } from '@jest/globals';
import { ServerHealth } from './server-health.js';

function health(): { readonly server: ServerHealth; readonly told: (string | undefined)[] } {
  const reported: (string | undefined)[] = [];
  return { server: new ServerHealth((problem) => void reported.push(problem)), told: reported };
}

describe('ServerHealth, which tracks failed calls to the PostgreSQL or etcd server that stores the log,', () => {
  it('reports a problem of the log server once, and then reports the recovery', () => {
    const { server, told: reported } = health();

    for (let now = 0; now < 5; now++) server.responded('read', 'no route', now);
    server.responded('read', undefined, 5);
    server.responded('read', undefined, 6);

    expect(reported).toEqual(['no route', undefined]);
  });

  it('does not report a recovery from failing writes just because a read succeeds', () => {
    const { server, told: reported } = health();

    server.responded('write', 'full', 0);
    server.responded('read', undefined, 1);
    server.responded('write', 'full', 2);
    server.responded('write', undefined, 3);

    expect(reported).toEqual(['full', undefined]);
  });

  it('reports a recovery from failing writes when it sees a new log entry, which shows that another member was able to write', () => {
    const { server, told: reported } = health();

    server.saw(7, 0);
    server.responded('write', 'full', 1);
    server.saw(7, 2);
    expect(reported).toEqual(['full']);

    server.saw(8, 3);
    expect(reported).toEqual(['full', undefined]);
  });

  it('reports why reads keep failing after one failed write, and does not return to that write', () => {
    const { server, told: reported } = health();

    server.responded('write', 'terminated', 0);
    for (let now = 0; now < 60_000; now += 500) server.responded('read', 'read-only', now);
    expect(server.problem).toBe('read-only');
    server.responded('read', undefined, 60_000);
    server.responded('write', undefined, 60_001);

    expect(reported).toEqual(['terminated', 'read-only', undefined]);
  });

  it('does not alternate between the errors of reads and writes that both keep failing', () => {
    const { server, told: reported } = health();

    for (let now = 0; now < 60_000; now += 2000) {
      server.responded('write', 'full', now);
      server.responded('read', 'timeout', now + 1000);
    }

    expect(reported).toEqual(['full']);
  });

  it('does not repeat a problem in which only a duration has changed', () => {
    const { server, told: reported } = health();

    for (const now of [2000, 30_000]) server.responded('read', `waiting for ${now} ms`, now);

    expect(reported).toEqual(['waiting for 2000 ms']);
  });

  it('rate-limits reports: a different problem is reported only some time after the previous report', () => {
    const { server, told: reported } = health();

    server.responded('read', 'no route', 0);
    server.responded('read', 'timeout', 100);
    server.responded('read', 'wrong password', 20_000);

    expect(reported).toEqual(['no route', 'wrong password']);
  });
});
