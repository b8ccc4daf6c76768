import { describe, expect, it } from '@jest/globals';
import { costReport } from './cost-report.js';

describe('costReport', () => {
  it("compares the CPU time of Node.js and PostgreSQL together with the peer's", () => {
    const cost = (nodeCpu: number, postgresCpu: number) => [{ elapsed: 900, nodeCpu, postgresCpu }];

    const { rows, goals } = costReport(['cheap', 'costly', 'peer'], [cost(150, 50), cost(50, 550), cost(100, 300)]);

    expect(rows[1]).toEqual(['costly', '900', '50', '550', '1.50 (1.50–1.50)']);
    expect(goals.map(({ met }) => met)).toEqual([true, false]);
  });
});
