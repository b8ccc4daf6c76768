import type { Leadership } from '@toystore/domain/order';
import { ProblemError } from '@toystore/service';

/** Ends a hold on orders. Throws a conflict if it has already ended. */
export function releaseHold({ sales }: Leadership, id: string | undefined): void {
  if (sales?.release(id) !== true)
    throw new ProblemError(
      'conflict',
      'Orders have already resumed, because the hold expired or another replica is the leader.',
    );
}
