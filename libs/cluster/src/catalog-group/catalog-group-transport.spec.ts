import { describe, expect, it } from '@jest/globals';
import { type Attempt, type Leader, type LeaderDirectory, NoLeaderError } from '@quorumkit/leader';
import { classifyFailure } from '@quorumkit/leader/internal';
import { ConnectionFailedError, type TransportResponse, type TransportCall } from '@toystore/contracts';
import { CatalogGroupTransport } from './catalog-group-transport.js';

type ScriptedResponse = number | Error;

/**
 * Simulates a group of catalogs with scripted responses. The fake leader directory tries one catalog after another for
 * as long as the failure is retryable.
 */
function group(responses: readonly ScriptedResponse[]) {
  const called: string[] = [];
  const closed: string[] = [];
  const directory = {
    call: async <T>(
      fn: (leader: Leader, attempt: Attempt) => Promise<T>,
      { classify = classifyFailure, retryIndeterminate = false, deadline = 0 },
    ): Promise<T> => {
      let last: unknown;
      for (let number = 1; number <= responses.length; number++) {
        const leader = { id: `catalog-${number}`, url: `http://c${number}`, term: number };
        const attempt = { signal: new AbortController().signal, deadline, number, indeterminateBefore: false };
        try {
          return await fn(leader, attempt);
        } catch (error) {
          last = error;
          const kind = classify(error);
          if (kind === 'final' || (kind === 'indeterminate' && !retryIndeterminate)) throw error;
        }
      }
      throw new NoLeaderError('catalog', 10, { cause: last });
    },
  } as unknown as LeaderDirectory;
  const transport = new CatalogGroupTransport({
    directory,
    connect: ({ id }) => ({
      request: async ({ path }: TransportCall): Promise<TransportResponse> => {
        const response = responses[called.push(`${id} ${path}`) - 1] as ScriptedResponse;
        if (response instanceof Error) throw response;
        return { status: response, headers: {}, body: Buffer.alloc(0) };
      },
      close: async () => void closed.push(id),
    }),
  });
  return { transport, called, closed };
}

const call: TransportCall = { method: 'POST', path: '/debits', deadlineMs: 1_000 };
const target = { method: 'POST', path: '/debits', receiver: 'catalog' };
const refused = new ConnectionFailedError(target, { definite: true, cause: new Error('ECONNREFUSED') });
const broken = new ConnectionFailedError(target, { definite: false, cause: new Error('ECONNRESET') });

describe('CatalogGroupTransport, the HTTP client for the leader of the catalog replicas,', () => {
  it.each<[string, ScriptedResponse]>([
    ['reports another leader', 421],
    ['is dead', refused],
    ['crashes before it responds, because a debit is safe to retry', broken],
  ])('retries a call on the next catalog leader when the first one %s', async (_, first) => {
    const { transport, called } = group([first, 200]);

    expect((await transport.request(call)).status).toBe(200);
    expect(called).toEqual(['catalog-1 /debits', 'catalog-2 /debits']);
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

  it('closes the connections to every catalog that it has called', async () => {
    const { transport, closed } = group([421, 200]);
    await transport.request(call);

    await transport.close();

    expect(closed).toEqual(['catalog-1', 'catalog-2']);
  });
});
