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
 * Generates requests that test whether a write, a read and a compare-and-set (`cas`) can each succeed at all. Every
 * client uses a key of its own, so a `cas` cannot fail by losing a race.
 */
export class Probe {
  readonly succeeded = new Set<OperationKind>();
  /** Set once a read or `cas` has failed to see its own client's acknowledged write. Retrying is then pointless. */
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
   * Chooses the client's next request (write, then read, then `cas`) from the response to its last one, however late it
   * arrives. After an unknown outcome, the client starts over with a write.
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
