import { describe, expect, it } from '@jest/globals';
import { type Attempt, type CallOptions, type Leader, type LeaderDirectory, NoLeaderError } from '@quorumkit/leader';
import { ConnectionFailedError, type TransportResponse, type TransportCall } from '@toystore/contracts';
import { GroupConnection } from './group-connection.js';
import { leaderTransport } from './leader-transport.js';

type ScriptedResponse = number | Error;

/**
 * Simulates a group of catalogs with scripted responses. The fake leader directory tries one catalog after another for
 * as long as the failure is retryable.
 */
function group(responses: readonly ScriptedResponse[], size = 3) {
  const called: string[] = [];
  const closed: string[] = [];
  const directory = {
    members: () => ['catalog', 'catalog-1', 'catalog-2'].slice(0, size).map((id) => ({ id, url: `http://${id}` })),
    leader$: () => ({ subscribe: () => undefined }),
    close: async () => undefined,
    call: async <T>(
      fn: (leader: Leader, attempt: Attempt) => Promise<T>,
      { classify, retryIndeterminate = false, deadline = 0 }: CallOptions,
    ): Promise<T> => {
      let last: unknown;
      for (let number = 1; number <= responses.length; number++) {
        const leader = { id: `catalog-${number}`, url: `http://c${number}`, term: number };
        const attempt = { signal: new AbortController().signal, deadline, number, indeterminateBefore: false };
        try {
          return await fn(leader, attempt);
        } catch (error) {
          last = error;
          const kind = classify?.(error);
          if (kind === 'final' || (kind === 'indeterminate' && !retryIndeterminate)) throw error;
        }
      }
      throw new NoLeaderError('catalog', 10, { cause: last });
    },
  } as unknown as LeaderDirectory;
  const catalogs = new GroupConnection(directory, ({ id }) => {
    const transport = {
      request: async ({ path }: TransportCall): Promise<TransportResponse> => {
        const response = responses[called.push(`${id} ${path}`) - 1] as ScriptedResponse;
        if (response instanceof Error) throw response;
        return { status: response, headers: {}, body: Buffer.alloc(0) };
      },
      close: async () => void closed.push(id),
    };
    return { transport, client: transport };
  });
  return { transport: leaderTransport(catalogs), called, closed };
}

const call: TransportCall = { method: 'POST', path: '/sales', deadlineMs: 1_000 };
const target = { method: 'POST', path: '/sales', receiver: 'catalog' };
const refused = new ConnectionFailedError(target, { definite: true, cause: new Error('ECONNREFUSED') });
const broken = new ConnectionFailedError(target, { definite: false, cause: new Error('ECONNRESET') });

describe('leaderTransport', () => {
  it.each<[string, ScriptedResponse]>([
    ['reports another leader', 421],
    ['is dead', refused],
    ['crashes before it responds, because a sale is safe to retry', broken],
  ])('retries a call on the next catalog leader when the first one %s', async (_, first) => {
    const { transport, called } = group([first, 200]);

    expect((await transport.request(call)).status).toBe(200);
    expect(called).toEqual(['catalog-1 /sales', 'catalog-2 /sales']);
  });

  it.each([200, 404, 412, 503])('returns a response with status %i to the caller without retrying', async (status) => {
    const { transport, called } = group([status, 200]);

    expect((await transport.request(call)).status).toBe(status);
    expect(called).toHaveLength(1);
  });

  it('rejects with a deadline error marked as definitely not executed when no leader is found in time', async () => {
    const { transport } = group([421, refused]);

    await expect(transport.request(call)).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED', definite: true });
  });

  it('calls the only catalog once, so that a refused connection fails immediately', async () => {
    const { transport, called } = group([refused, 200], 1);

    await expect(transport.request(call)).rejects.toBe(refused);
    expect(called).toEqual(['catalog /sales']);
  });

  it('closes the connections to every catalog that it has called', async () => {
    const { transport, closed } = group([421, 200]);
    await transport.request(call);

    await transport.close();

    expect(closed).toEqual(['catalog-1', 'catalog-2']);
  });
});
