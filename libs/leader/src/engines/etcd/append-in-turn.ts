import { setTimeout as sleep } from 'node:timers/promises';
import type { Slot, SlotId, SlotPosition } from '../../log-store/shared-log.js';
import { AdaptiveTimeout } from '../../primitives/adaptive-timeout.js';
import type { EtcdGateway } from './etcd-gateway.js';
import { type EtcdLogKeys, slotIn } from './etcd-log-keys.js';
import { base64, put, type TxnResponse } from './etcd-messages.js';

const slotsPerRead = 64;
const pollMs = 10;
/** A ticket that has been first in the queue for this long is removed, because its writer has probably died. */
const turnRange = { minMs: 1000, maxMs: 8000 };

/**
 * Implements `SharedLog.appendAtEnd`. etcd cannot choose a key, so a writer whose position was taken must try again. To
 * keep a nearer writer from winning every time, it leaves a ticket, and no writer appends ahead of an older ticket.
 * Tickets only provide fairness: the conditions on the slots keep the log correct without them.
 */
export async function appendInTurn(
  { gateway, keys }: { readonly gateway: EtcdGateway; readonly keys: EtcdLogKeys },
  after: SlotPosition,
  { id, record }: { readonly id: SlotId; readonly record: Uint8Array },
): Promise<number | 'refused'> {
  const ticket = base64(`${keys.root}turn/${id}`);
  const tickets = { key: base64(`${keys.root}turn/`), range_end: base64(`${keys.root}turn/~`) };
  const remove = (key: string): Promise<unknown> => gateway.call('/v3/kv/deleterange', { key });
  const beganAt = performance.now();
  const turn = new AdaptiveTimeout(turnRange);
  let last = after;
  let isOwnTurn: object = { ...tickets, target: 'CREATE', create_revision: '0' };
  let first = { key: '', since: 0 };
  let outcome: number | 'refused' | undefined;
  for (let hasTicket = false; outcome === undefined; hasTicket = true) {
    const sentAt = performance.now();
    const { succeeded, header, responses } = await gateway.call<TxnResponse>('/v3/kv/txn', {
      compare: [...keys.isNext(last.slot + 1, last.id), isOwnTurn],
      success: [...keys.store(last.slot + 1, id, record), { request_delete_range: { key: ticket } }],
      failure: [
        { request_range: { key: keys.keyOf(last.slot), range_end: keys.logEnd, limit: String(slotsPerRead) } },
        put(ticket, ''),
        { request_range: { ...tickets, sort_target: 'CREATE', sort_order: 'ASCEND', limit: '1' } },
      ],
    });
    if (succeeded === true) return last.slot + 1;
    const earlier = String(BigInt(header.revision) - 1n);
    if (!hasTicket) isOwnTurn = { ...tickets, target: 'CREATE', result: 'GREATER', create_revision: earlier };
    const slots = (responses?.[0]?.response_range?.kvs ?? []).map(slotIn);
    const isGone = slots[0]?.slot !== last.slot || slots[0].id !== last.id;
    const now = performance.now();
    turn.responded(now - sentAt);
    const deadline = beganAt + gateway.timeouts.msOf('/v3/kv/txn');
    outcome = slots.find((each) => each.id === id)?.slot ?? (isGone || now > deadline ? 'refused' : undefined);
    last = slots.at(-1) as Slot;
    const key = responses?.[2]?.response_range?.kvs?.[0]?.key ?? ticket;
    if (key !== first.key) first = { key, since: now };
    if (key !== ticket && outcome === undefined) await (now - first.since > turn.ms ? remove(key) : sleep(pollMs));
  }
  // If this fails, the next writer removes the ticket.
  await Promise.allSettled([remove(ticket)]);
  return outcome;
}
