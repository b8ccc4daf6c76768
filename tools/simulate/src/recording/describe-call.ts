import type { OrderRequest } from '@toystore/contracts';
import type { MessageDescription } from './recorder.js';

/** The response fields that a recording shows, for all calls between the simulated processes. */
interface CallResponse {
  readonly kind?: string;
  readonly status?: number;
  readonly orderNumber?: number;
  readonly results?: readonly { readonly outcome: string }[];
  readonly till?: { readonly open: readonly OrderRequest[] };
  readonly stock?: { readonly quantity: number };
  readonly seen?: { readonly quantity: number };
}

/** @param what - The HTTP method and path of the call, such as `POST /orders`. */
export function describeCall(what: string, summary: string | undefined): MessageDescription {
  return { topic: topicOf(what), isAnswer: false, text: summary ?? what.replace(/\?.*/, '') };
}

export function describeCallResponse(what: string, response: unknown, caller: string): MessageDescription {
  const text = describeResponse(response ?? {});
  const isFinalNo = caller === 'shoppers' && what === 'POST /orders' && ['No leader', 'Unavailable'].includes(text);
  return { topic: topicOf(what), isAnswer: true, text: isFinalNo ? `${text}: nothing was placed` : text };
}

export function describeOrder({ key, name, quantity }: OrderRequest): string {
  return `${quantity} ${name} under ${key}`;
}

function topicOf(what: string): MessageDescription['topic'] {
  if (/^PUT \/subscribers|\/leader\/status|\/audit/.test(what)) return 'heartbeat';
  if (/\/products|\/subscribers/.test(what)) return 'cache';
  return /\/orders|\/sales|\/tills|\/debits/.test(what) ? 'order' : 'other';
}

function describeResponse({ kind, status, orderNumber, results, till, seen, stock = seen }: CallResponse): string {
  if (status === 201 || status === 204) return 'Done';
  if (orderNumber !== undefined) return `Placed as order ${orderNumber}`;
  if (stock !== undefined) return `${stock.quantity} in stock`;
  if (till !== undefined)
    return `Sold, and perhaps not recorded: ${till.open.map(describeOrder).join(', ') || 'nothing'}`;
  const description = results?.map(({ outcome }) => outcome).join(', ') ?? kind ?? String(status ?? 'answered');
  return description.charAt(0).toUpperCase() + description.slice(1).replaceAll('_', ' ');
}
