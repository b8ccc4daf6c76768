import { type ComputedField, computedFields, isSameContent, type OrderView } from '@toystore/contracts';
import type { ReplicaSnapshot } from './store-snapshot.js';
import type { Violation } from './violation.js';

/** Compares every replica with the first one: applied index, hash of the applied state, and every order. */
export function agreementViolations(replicas: readonly ReplicaSnapshot[]): readonly Violation[] {
  const [reference, ...others] = replicas;
  if (reference === undefined) return [];
  return others.flatMap((replica, offset) => {
    const broken = (detail: string): Violation => ({
      invariant: 'replicas-agree',
      subject: replica.audit.replica,
      detail,
    });
    const violations: Violation[] = [];
    if (replica.audit.appliedIndex !== reference.audit.appliedIndex) {
      violations.push(
        broken(
          `Its applied index is ${replica.audit.appliedIndex}, but that of ${reference.audit.replica} is ${reference.audit.appliedIndex}.`,
        ),
      );
    }
    if (replica.audit.hash !== reference.audit.hash) {
      violations.push(
        broken(
          `The hash of its applied state is ${replica.audit.hash}, but that of ${reference.audit.replica} is ${reference.audit.hash}.`,
        ),
      );
    }
    const differing = firstDifference(reference.orders, replica.orders);
    if (differing !== undefined) {
      const [mine, theirs] = [describe(replica.orders[differing]), describe(reference.orders[differing])];
      violations.push(
        broken(`At position ${differing} it lists ${mine}, but ${reference.audit.replica} lists ${theirs}.`),
      );
    }
    for (const field of computedFields) {
      const difference = replicas
        .slice(0, offset + 1)
        .map((earlier) => firstDifferenceIn(field, replica, earlier))
        .find((detail) => detail !== undefined);
      if (difference !== undefined) violations.push(broken(difference));
    }
    return violations;
  });
}

/**
 * Compares a computed field of each order for which both replicas store it. A replica's snapshot from before
 * the field existed lacks it, so the state hash does not cover it, and every pair of replicas must be compared.
 */
function firstDifferenceIn(field: ComputedField, replica: ReplicaSnapshot, other: ReplicaSnapshot): string | undefined {
  const format = (value: unknown): string => (field === 'cost' ? Number(value).toFixed(2) : String(value));
  for (const [offset, order] of replica.orders.entries()) {
    if (order === other.orders[offset]) continue;
    const { number, [field]: own } = order;
    const theirs = other.orders[offset]?.[field];
    if (own !== undefined && theirs !== undefined && own !== theirs)
      return `Its order ${number} has a ${field} of ${format(own)}, but ${other.audit.replica} lists ${format(theirs)}.`;
  }
  return undefined;
}

function firstDifference(left: readonly OrderView[], right: readonly OrderView[]): number | undefined {
  const length = Math.max(left.length, right.length);
  for (let offset = 0; offset < length; offset += 1) {
    const [one, other] = [left[offset], right[offset]];
    // Replicas share the objects of the pages that they list alike.
    if (one === other) continue;
    if (!one || !other || one.number !== other.number || !isSameContent(one, other)) return offset;
  }
  return undefined;
}

function describe(order: OrderView | undefined): string {
  return order === undefined ? 'nothing' : `order ${order.number} (${order.quantity} ${order.name})`;
}
