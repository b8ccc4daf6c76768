import { shrinkList } from '../../campaign/shrink-list.js';
import type { OrderPlan } from './order-plan.js';
import { runOrderPlan } from './run-order-plan.js';

const runsMax = 300;

/**
 * Shrinks a failing plan as long as it violates the same guarantee, by removing faults, time, shoppers and orders.
 *
 * @throws RangeError if the plan does not fail
 */
export async function shrinkOrderPlan(failing: OrderPlan): Promise<OrderPlan> {
  const { failure } = await runOrderPlan(failing);
  if (failure === undefined) throw new RangeError(`the plan of seed ${failing.seed} does not fail`);
  let [plan, failsAtMs, runs] = [failing, failure.atMs, 1];

  const accept = async (change: Partial<OrderPlan>): Promise<boolean> => {
    if (++runs > runsMax) return false;
    const candidate = { ...plan, ...change };
    const outcome = await runOrderPlan(candidate);
    if (outcome.failure?.rule !== failure.rule) return false;
    [plan, failsAtMs] = [candidate, outcome.failure.atMs];
    return true;
  };
  const acceptWishes = (wishes: OrderPlan['shoppers']['wishes']): Promise<boolean> =>
    accept({ shoppers: { ...plan.shoppers, wishes } });
  /** Removes the faults after the failure, which cannot have caused it, and shortens the fault period. */
  const trimTail = async (): Promise<void> => {
    const faults = plan.faults.filter(({ atMs }) => atMs <= failsAtMs);
    for (const faultsMs of [Math.ceil(faults.at(-1)?.atMs ?? 0) + 1, Math.ceil(failsAtMs)])
      if (faultsMs < plan.faultsMs && (await accept({ faults, faultsMs }))) return;
  };

  await trimTail();
  await shrinkList(plan.faults, (faults) => accept({ faults }));
  await shrinkList(plan.shoppers.wishes, acceptWishes);
  for (const [shopper, wishes] of plan.shoppers.wishes.entries())
    await shrinkList(wishes, (fewer) => acceptWishes(plan.shoppers.wishes.with(shopper, fewer)));
  await shrinkList(plan.faults, (faults) => accept({ faults }));
  await trimTail();
  return plan;
}
