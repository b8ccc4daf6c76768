import { describe, expect, it } from '@jest/globals';
import { mutantCalled } from '@toystore/simulate/mutants/choose';
import { plant } from '@toystore/simulate/mutants/plant';
import { orderMutants } from '@toystore/simulate/orders/mutants/order-mutants';
import { runTool } from '@toystore/simulate/testing/run-tool';

describe('simulate order-points, which injects a fault at a named step of the order protocol', () => {
  const mutant = plant(mutantCalled(orderMutants, 'debit not idempotent'));

  it.each([['bare'], ['module', '--module']])(
    'prints a command that reproduces a failure, with or without LeaderModule (%s)',
    async (...host) => {
      const options = host.slice(1);
      const points = ['order-points', '--only', 'debit logged', '--seed', '40', '--visits', '1,3', ...options];

      const { exitCode, text } = await runTool(points, mutant);
      const command = /npm run simulate -- (order-points --point .*)/.exec(text)?.[1] ?? '';
      const words = [...command.matchAll(/"([^"]+)"|(\S+)/g)].map(([word, quoted]) => quoted ?? word);
      const again = await runTool(words, mutant);

      expect({ exitCode, again: again.exitCode }).toEqual({ exitCode: 1, again: 1 });
      expect(words.slice(-1 - options.length)).toEqual([expect.stringMatching(/^[13]$/), ...options]);
      expect(again.text).toMatch(/BROKEN: /);
    },
  );
});
