import type { HttpTransport } from '@toystore/contracts';
import type { FaultBoard } from '@toystore/service';
import { isSale } from '../catalog/is-sale.js';
import { withMethods } from '../replication/with-methods.js';

/**
 * Lets a test kill the process before (`after-intent-commit`) or after (`after-debit-answer`) each sale request to the
 * catalog. Despite the first name, no intent is committed before a sale.
 */
export function withSaleKillPoints(real: HttpTransport, board: FaultBoard): HttpTransport {
  return withMethods(real, {
    request: async (call) => {
      if (!isSale(call)) return real.request(call);
      board.pass('after-intent-commit', 'no request was sent to the catalog');
      const response = await real.request(call);
      if (response.status === 200)
        board.pass('after-debit-answer', `${response.body.length} bytes of results are lost`);
      return response;
    },
  });
}
