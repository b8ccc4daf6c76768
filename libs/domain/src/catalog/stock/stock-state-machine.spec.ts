import { describe, expect, it, jest } from '@jest/globals';
import { ImmediateCatalog } from '../testing/immediate-catalog.js';

describe('the digest of the stock', () => {
  it('is computed once while the state does not change', () => {
    const { machine } = new ImmediateCatalog({ tux: 5 });
    const snapshot = jest.spyOn(machine.ledger, 'snapshot');

    expect(machine.digest()).toBe(machine.digest());
    expect(snapshot).toHaveBeenCalledTimes(1);
  });

  it('changes when an entry is applied or a snapshot is restored', async () => {
    const { machine, log } = new ImmediateCatalog({ tux: 5 });
    const [snapshot, before] = [machine.snapshot(), machine.digest()];

    await log.propose({ kind: 'lease', longestMs: 100 });
    const after = machine.digest();
    machine.restore(snapshot);

    expect(after).not.toBe(before);
    expect(machine.digest()).toBe(before);
  });
});
