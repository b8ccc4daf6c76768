import { outcomeOf, type Call } from './history.js';
import type { Body } from './packet.js';

export const operationKinds = ['write', 'read', 'cas'] as const;
export type OperationKind = (typeof operationKinds)[number];
export type Request = Body & { readonly type: OperationKind; readonly key: number };

/** A read succeeds only if it returns a value, and a `cas` only if it swaps. */
export function hasSucceeded({ request, response }: Call): boolean {
  if (response?.body['type'] !== `${request['type']}_ok`) return false;
  return request['type'] !== 'read' || (response.body['value'] ?? null) !== null;
}

/**
 * Gives each kind of operation a fair chance to succeed. Every client writes a key of its own, reads it and swaps it.
 * No other client touches that key, so a `cas` cannot lose a race.
 */
export class Probe {
  readonly succeeded = new Set<OperationKind>();
  /** A read or a `cas` missed its client's acknowledged write, so waiting for a success is pointless. */
  isContradicted = false;
  private readonly nextOf = new Map<string, Request>();

  constructor(private readonly newKey: () => number) {}

  /**
   * Returns the client's next request. Its first write has the value 0, because programs tend to mistake 0 for a
   * missing value.
   */
  generate(client: string): Request {
    const next = this.nextOf.get(client);
    this.nextOf.delete(client);
    return next ?? { type: 'write', key: this.newKey(), value: 0 };
  }

  /**
   * Processes the response to a request from `generate`, however late. After an unknown outcome, the client starts
   * over.
   */
  observe(call: Call): void {
    const request = call.request as Request;
    const { type, key } = request;
    if (outcomeOf(call) === 'refused') this.nextOf.set(call.client, request);
    if (!hasSucceeded(call)) {
      this.isContradicted ||= outcomeOf(call) === 'answered';
      return;
    }
    this.succeeded.add(type);
    if (type === 'write') this.nextOf.set(call.client, { type: 'read', key });
    if (type === 'read') this.nextOf.set(call.client, { type: 'cas', key, from: 0, to: 1 });
  }
}
