import { describe, expect, it } from '@jest/globals';
import { type RestartFigures, restartReport } from './restart-report.js';

const good: RestartFigures = {
  opening: [3, 3, 3],
  loading: { order: [0.2] },
  outages: [1],
  outagesWithManyOrders: [2],
  idleMegabytes: [80, 90],
  idleSeconds: 10,
  manyOrders: 130_000,
  shoppers: 4,
  violations: [],
};

describe('the report of the startup and restart benchmark', () => {
  it.each<[string, Partial<RestartFigures>, string[]]>([
    ['one slow startup out of three', { opening: [3, 9, 3] }, []],
    ['two slow startups out of three', { opening: [5, 9, 3] }, ['5 s']],
    ['a restart time that grows with the log', { outagesWithManyOrders: [2.5] }, ['2.5 s']],
    ['one process that uses too much memory', { idleMegabytes: [80, 80, 95] }, ['95 MB']],
    ['a lost order', { violations: ['order 7 is missing'] }, ['order 7 is missing']],
  ])('lists exactly the performance goals that are missed, given %s', (_, figures, missed) => {
    const { goals } = restartReport({ ...good, ...figures });

    expect(goals.filter(({ met }) => !met).map(({ measured }) => measured)).toEqual(missed);
  });
});
