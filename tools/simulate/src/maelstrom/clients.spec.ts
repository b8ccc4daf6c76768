import { expect, it } from '@jest/globals';
import { Prng, VirtualClock } from '@quorumkit/raft/testing';
import { Clients } from './clients.js';
import { checkHistory } from './history.js';
import { packetOf, type Packet } from './packet.js';
import { applyRequest } from './register.js';

it('the clients of seven slow nodes leave a history that can be decided', () => {
  const [clock, prng, values] = [new VirtualClock(), new Prng(1), new Map<unknown, unknown>()];
  const send = ({ from, to, body }: Packet): void => {
    const { next, answer } = applyRequest(values.get(body['key']), body);
    values.set(body['key'], next);
    const reply = packetOf({ from: to, to: from }, { ...answer, in_reply_to: body['msg_id'] });
    clock.after(prng.between(500, 1500), () => clients.receive(reply));
  };
  const fail = (_promise: string, detail: string): never => {
    throw new Error(detail);
  };
  const clients = new Clients(['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'], 0, { clock, prng, send, fail });

  clients.start();
  clock.runUntil(1500);
  clients.phase = 'last';
  clock.runUntil(8000);

  expect(clients.unread.size).toBe(0);
  expect(checkHistory(clients.history)).toBeUndefined();
});
