import { createServer, type Server } from 'node:http';
import { afterEach, describe, expect, it } from '@jest/globals';
import { HttpMemberCalls } from './member-calls.js';
import { listenOnLoopback } from '../../../test/loopback.js';

const closing: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0)) await close();
});

/** Starts a server that sends the same response to every request. */
async function startMember(result: object, statusCode = 200): Promise<string> {
  const server: Server = createServer((_request, response) => {
    response.statusCode = statusCode;
    response.end(JSON.stringify(result));
  });
  const url = await listenOnLoopback(server);
  closing.push(() => new Promise((resolve) => server.close(resolve)));
  return url;
}

function newCalls(): HttpMemberCalls {
  const calls = new HttpMemberCalls('orders', 'none');
  closing.unshift(() => calls.close());
  return calls;
}

const status = { id: 'a', term: 3, role: 'follower', leader: null, lastLogIndex: 5, lastLogTerm: 2, inOffice: false };

describe('HttpMemberCalls, the HTTP client that queries the members of a group', () => {
  it("returns the group's member list as part of a member's status", async () => {
    const configuration = {
      asOfIndex: 4,
      members: [{ id: 'a', url: 'http://127.0.0.1:1', priority: 1, kind: 'voter' }],
    };
    const url = await startMember({ ...status, configuration });

    expect(await newCalls().status({ id: 'a', url, priority: 1 }, 5000)).toMatchObject({
      kind: 'status',
      status: { term: 3, configuration },
    });
  });

  it.each([
    [
      { commitIndex: 4, appliedIndex: 3, storage: 'full' },
      { commitIndex: 4, appliedIndex: 3, storage: 'full' },
    ],
    [
      { commitIndex: -1, appliedIndex: '3', storage: 'odd' },
      { commitIndex: undefined, appliedIndex: undefined, storage: undefined },
    ],
    [{}, { commitIndex: undefined, appliedIndex: undefined, storage: undefined }],
  ])(
    'keeps commitIndex, appliedIndex and storage from a status response only if they are valid: %j',
    async (logged, expected) => {
      const url = await startMember({ ...status, ...logged });

      expect(await newCalls().status({ id: 'a', url, priority: 1 }, 5000)).toMatchObject({
        kind: 'status',
        status: { term: 3, ...expected },
      });
    },
  );

  it('uses the new URL when it is called with the same member id and a changed URL', async () => {
    const [before, after] = [await startMember(status), await startMember({ ...status, term: 4 })];
    const calls = newCalls();

    const replies = [
      await calls.status({ id: 'a', url: before, priority: 1 }, 5000),
      await calls.status({ id: 'a', url: after, priority: 1 }, 5000),
    ];

    expect(replies).toMatchObject([{ status: { term: 3 } }, { status: { term: 4 } }]);
  });

  it('keeps connections to a bounded number of members, and evicts the least recently used', async () => {
    const url = await startMember(status);
    const calls = newCalls();
    const request = (id: string): ReturnType<HttpMemberCalls['status']> => calls.status({ id, url, priority: 1 }, 5000);

    for (let number = 1; number <= 200; number++) {
      expect((await request('a')).kind).toBe('status');
      await calls.hint({ id: `other-${number}`, url, priority: 1 }, {}, 5000);
    }

    expect(calls.peers).toBe(64);
  });

  it.each([
    ['is fit to lead', 200, { id: 'a', fit: true }, true],
    ['is not fit to lead', 200, { id: 'a', fit: false, why: 'no catalog' }, false],
  ])(
    'isFit() returns whether a member considers itself fit to lead: the member %s',
    async (_what, statusCode, response, expected) => {
      const url = await startMember(response, statusCode);

      expect(await newCalls().isFit({ id: 'a', url, priority: 1 }, 5000)).toBe(expected);
    },
  );

  it.each([
    ['from another member', 200, { id: 'b', fit: true }],
    ['without a result', 200, { id: 'a' }],
    ['with status 404', 404, { statusCode: 404 }],
    ['with status 500', 500, { id: 'a', fit: true }],
  ])(
    'isFit(), which asks a member whether it is fit to lead, rejects an invalid response, such as one %s',
    async (_what, statusCode, response) => {
      const url = await startMember(response, statusCode);

      await expect(newCalls().isFit({ id: 'a', url, priority: 1 }, 5000)).rejects.toThrow(
        `it responded with ${statusCode} and a body that is not the fitness of a`,
      );
    },
  );

  it('treats a member as unresponsive if the status returned at its URL has another member’s id', async () => {
    const url = await startMember(status);

    expect(await newCalls().status({ id: 'b', url, priority: 1 }, 5000)).toMatchObject({
      kind: 'silent',
      why: expect.stringContaining('a body that is not the status of b'),
    });
  });
});
