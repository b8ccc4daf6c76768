import { isSameContent, type OrderView } from '@toystore/contracts';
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
    const costs = replicas
      .slice(0, offset + 1)
      .map((earlier) => firstCostDifference(replica, earlier))
      .find((detail) => detail !== undefined);
    if (costs !== undefined) violations.push(broken(costs));
    return violations;
  });
}

/**
 * Compares the cost of each order for which both replicas store one. A replica that ran an earlier release may lack
 * some costs, so the state hash does not cover them, and every pair of replicas must be compared.
 */
function firstCostDifference(replica: ReplicaSnapshot, other: ReplicaSnapshot): string | undefined {
  for (const [offset, { number, cost }] of replica.orders.entries()) {
    const theirs = other.orders[offset]?.cost;
    if (cost !== undefined && theirs !== undefined && cost !== theirs)
      return `Its order ${number} has a cost of ${cost.toFixed(2)}, but ${other.audit.replica} lists ${theirs.toFixed(2)}.`;
  }
  return undefined;
}

function firstDifference(left: readonly OrderView[], right: readonly OrderView[]): number | undefined {
  const length = Math.max(left.length, right.length);
  for (let offset = 0; offset < length; offset += 1) {
    const [one, other] = [left[offset], right[offset]];
    if (!one || !other || one.number !== other.number || !isSameContent(one, other)) return offset;
  }
  return undefined;
}

function describe(order: OrderView | undefined): string {
  return order === undefined ? 'nothing' : `order ${order.number} (${order.quantity} ${order.name})`;
}
