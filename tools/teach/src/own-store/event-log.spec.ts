import { describe, expect, it } from '@jest/globals';
import { EventLog } from './event-log.js';

function addReads(log: EventLog, count: number) {
  for (let read = 1; read <= count; read++) log.add(`read ${read}`);
}

function addGap(log: EventLog) {
  return log.fold(async () => {
    for (let number = 0; number < 80; number++) log.add(`order ${number}`).orderNumber = number;
  });
}

describe('the evidence of a check', () => {
  it('has only the latest 60 lines if no order is named, and counts repeats as one', () => {
    const log = new EventLog();
    log.add('killed').isLifecycle = true;
    addReads(log, 1000);
    for (let repeat = 0; repeat < 100; repeat++) log.add('lookup');

    const evidence = log.evidence();

    expect(evidence).toHaveLength(60);
    expect([evidence[0], evidence.at(-1)]).toEqual(['read 942', 'lookup (100 times)']);
  });

  it.each([
    [undefined, ['(80 lines are not shown.)']],
    [0, ['order 0', '(79 lines are not shown.)']],
    [1, ['(1 line is not shown.)', 'order 1', '(78 lines are not shown.)']],
    [79, ['(79 lines are not shown.)', 'order 79']],
  ])('folds a gap, except for the named order %s', async (number, gap) => {
    const log = new EventLog();
    log.add('lookup');
    await addGap(log);
    log.add('lookup');

    expect(log.evidence(number)).toEqual(['lookup', ...gap, 'lookup']);
  });

  it('shows each request with the named number, and each kill, however old they are', () => {
    const log = new EventLog();
    for (const replica of [1, 2]) {
      log.add(`killed ${replica}`).isLifecycle = true;
      log.add('order 7').orderNumber = 7;
      log.add('order 8').orderNumber = 8;
      addReads(log, 1000);
    }

    expect(log.evidence(7).slice(0, 7)).toEqual([
      'killed 1',
      'order 7',
      '(1001 lines are not shown.)',
      'killed 2',
      'order 7',
      '(941 lines are not shown.)',
      'read 941',
    ]);
  });
});
