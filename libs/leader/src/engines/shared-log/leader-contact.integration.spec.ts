import { createServer, type Server } from 'node:http';
import { afterEach, describe, expect, it } from '@jest/globals';
import { type Clock, SystemClock } from '../../primitives/clock.js';
import { probeProcess, type ProbeResult } from '../../wire/transport/process-probe.js';
import { LeaderContact } from './leader-contact.js';
import { listenOnLoopback } from '../../../test/loopback.js';

const ends: (() => Promise<unknown>)[] = [];
afterEach(() => Promise.all(ends.splice(0).map((end) => end())));

/** Starts a fake member's HTTP server. `kill` closes its port and connections, as the exit of its process would. */
async function listen(bootId: string): Promise<{ readonly server: Server; readonly url: string; kill(): void }> {
  const status = { id: 'a', term: 1, role: 'leader', leader: null, inOffice: true, bootId, history: 'some' };
  const result = { ...status, lastLogIndex: 1, lastLogTerm: 1, leaderContactAgeMs: 0, configuration: null };
  const server = createServer((_, response) => response.end(JSON.stringify(result)));
  const url = await listenOnLoopback(server);
  const kill = (): void => {
    server.close();
    server.closeAllConnections();
  };
  ends.push(async () => kill());
  return { server, url, kill };
}

/** Creates a `LeaderContact` whose status requests the test triggers, and records its probe results and reports. */
function contactWith(url: string) {
  const found: ProbeResult[] = [];
  const listeners = new Set<() => void>();
  const report = (): void => listeners.forEach((each) => each());
  let probeAgain: (() => void) | undefined;
  let goneId: string | undefined;
  const clock: Clock = Object.assign(new SystemClock(), {
    setTimer: (_at: number, fire: () => void) => {
      probeAgain = fire;
      report();
      return { cancel: () => undefined };
    },
  });
  const contact = new LeaderContact({
    group: 'jobs',
    auth: 'none',
    clock,
    gone: (id) => {
      goneId = id;
      report();
    },
    probe: async (requested) => {
      const result = await probeProcess(requested, { timeoutMs: 10_000, steadyMs: 20, attemptsMax: 3 });
      found.push(result);
      setImmediate(report);
      return result;
    },
  });
  ends.push(() => contact.close());
  const until = (isTrue: () => boolean): Promise<void> =>
    new Promise((resolve) => {
      const look = (): void => {
        if (isTrue()) resolve();
      };
      listeners.add(look);
      look();
    });
  return {
    found,
    gone: () => goneId,
    until,
    /** Triggers one status request, and waits for its response or failure. */
    request: async (): Promise<void> => {
      const again = probeAgain;
      probeAgain = undefined;
      if (again === undefined) contact.follow({ id: 'a', url, priority: 1, bootId: 'boot-1' });
      else again();
      await until(() => probeAgain !== undefined);
    },
  };
}

describe('LeaderContact, with which a follower monitors the leader’s process', () => {
  it("reports immediately that the leader's process has ended", async () => {
    const leader = await listen('boot-1');
    const contact = contactWith(leader.url);
    await contact.request();

    leader.kill();
    await contact.until(() => contact.gone() !== undefined);

    expect(contact.gone()).toBe('a');
  });

  it('does not report the leader as gone if a connection breaks but its process is still listening', async () => {
    const leader = await listen('boot-1');
    const contact = contactWith(leader.url);
    await contact.request();

    leader.server.closeAllConnections();
    await contact.until(() => contact.found.length > 0);

    expect([contact.found, contact.gone()]).toEqual([['alive'], undefined]);
  });

  it('does not treat a refused connection as the leader’s exit if the process seen earlier at that address was not the leader', async () => {
    const other = await listen('boot-2');
    const contact = contactWith(other.url);
    await contact.request();

    other.kill();
    await contact.request();

    expect([contact.found, contact.gone()]).toEqual([[], undefined]);
  });

  it('does not report the leader as gone if its port refuses connections but no process ever responded there', async () => {
    const deadLeader = await listen('boot-1');
    deadLeader.kill();
    const contact = contactWith(deadLeader.url);

    await contact.request();
    await contact.request();

    expect([contact.found, contact.gone()]).toEqual([[], undefined]);
  });
});
