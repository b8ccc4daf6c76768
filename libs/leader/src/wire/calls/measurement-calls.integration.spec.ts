import dns from 'node:dns';
import { createServer } from 'node:http';
import { expect, it, jest } from '@jest/globals';
import { afterTest } from '../../../test/after-test.js';
import { listenOnLoopback } from '../../../test/loopback.js';
import { MeasurementCalls } from './measurement-calls.js';
import { HttpMemberCalls } from './member-calls.js';

it('exchanges measurements over a connection that opens too slowly for other calls', async () => {
  const server = createServer((request, response) => request.pipe(response));
  const peer = { id: 'a', url: (await listenOnLoopback(server)).replace('127.0.0.1', 'slow.invalid') };
  const measurements = { ...peer, peers: [], priority: 1, canLead: true };
  const ordinary = new HttpMemberCalls('main', 'none');
  const channel = new MeasurementCalls(peer, { group: 'main', auth: 'none', introduction: () => undefined });
  // The lookup counts towards the connect timeout. A stalled machine must not end the whole call.
  const lookup = jest.spyOn(dns, 'lookup').mockReturnValue();
  jest.spyOn(AbortSignal, 'timeout').mockReturnValue(new AbortController().signal);
  afterTest(async () => {
    jest.restoreAllMocks();
    channel.close();
    server.close();
    await ordinary.close();
  });

  const reply = channel.exchange(measurements);
  expect(await ordinary.status({ ...peer, priority: 0 }, 3000)).toMatchObject({ kind: 'silent' });
  (lookup.mock.calls[0]?.at(-1) as (...result: unknown[]) => void)(null, [{ address: '127.0.0.1', family: 4 }]);

  expect(await reply).toEqual({ kind: 'measurements', measurements });
});
