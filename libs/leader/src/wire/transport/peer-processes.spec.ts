import { describe, expect, it } from '@jest/globals';
import { PeerProcesses } from './peer-processes.js';

function countConflicts(boots: string, processes = new PeerProcesses(() => 0)): number {
  return [...boots].filter((boot) => processes.received('b', boot) !== undefined).length;
}

describe('PeerProcesses, which detects two processes that use the same member id,', () => {
  it.each([
    ['one process', 'PPPPPPPPPP'],
    ['restarts', 'PPPQQQRRRSSSTTT'],
    ['a late message from the old process that arrives after a restart', 'PPPPQPQQQQ'],
    ['late messages from the old process at each of many restarts', 'PPQPQQRQRRSRSSTSTT'],
  ])('does not mistake normal operation or a restart for a duplicate process: %s', (_, boots) => {
    expect(countConflicts(boots)).toBe(0);
  });

  it('reports two processes that alternate under one id, even if one of them rarely sends', () => {
    expect(countConflicts('PQPQPQ')).toBe(1);
    expect(countConflicts('PPPPPQPPPPPPPQPPPPPPQ')).toBe(1);
    expect(new PeerProcesses(() => 0).received('b', 'P')).toBeUndefined();
  });

  it('reports the boot id (unique per process start) of each process, and repeats the report once a minute', () => {
    let now = 0;
    const processes = new PeerProcesses(() => now);
    countConflicts('PQPQP', processes);

    expect(processes.received('b', 'Q')).toEqual({ peer: 'b', boots: ['Q', 'P'] });
    expect(countConflicts('PQPQPQPQ', processes)).toBe(0);
    now = 60_000;
    expect(countConflicts('PQPQPQPQ', processes)).toBe(1);
  });

  it('tracks each member separately', () => {
    const processes = new PeerProcesses(() => 0);

    const reported = ['b', 'c', 'b', 'c', 'b', 'c', 'b', 'c'].map((peer) => processes.received(peer, `of ${peer}`));

    expect(reported.every((each) => each === undefined)).toBe(true);
  });

  it('reports nothing if the header that identifies the sending process is missing, invalid or different every time', () => {
    const processes = new PeerProcesses(() => 0);

    for (let count = 0; count < 1000; count++) {
      expect(processes.received(`stranger ${count}`, `boot ${count}`)).toBeUndefined();
      expect(processes.received('b', undefined)).toBeUndefined();
      expect(processes.received('b', ['P', 'Q'])).toBeUndefined();
      expect(processes.received('b', 'x'.repeat(65))).toBeUndefined();
      expect(processes.received('b', `boot ${count}`)).toBeUndefined();
    }
  });
});
