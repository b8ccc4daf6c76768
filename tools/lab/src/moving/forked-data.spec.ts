import { describe, expect, it } from '@jest/globals';
import { OfflineGroup } from '@quorumkit/leader/internal';
import { StockStateMachine } from '@toystore/domain/catalog';
import { OrderStateMachine } from '@toystore/domain/order';

const empty = { group: 'any', term: 1, snapshot: undefined, parts: new Map(), entries: [] };

describe('a build without the field of a fork', () => {
  it.each([StockStateMachine, OrderStateMachine])('rejects its log and its snapshots in %p', (Machine) => {
    const fork = OfflineGroup.ofMember<unknown>(empty, Object.assign(new Machine(), { quorumkitCommandsFor: () => 6 }));
    const command = { kind: 'version', version: 6 };
    fork.apply(command, 6);

    expect(() => OfflineGroup.ofMember<unknown>(empty, new Machine()).apply(command, 6)).toThrow('needs version 6');
    expect(() => OfflineGroup.ofExport<unknown>(fork.export(), new Machine())).toThrow('needs version 6');
  });

  it('opens a snapshot from after a delivery, unless a product has that field', () => {
    const [fork, restored] = [new StockStateMachine(), new StockStateMachine()];
    const group = OfflineGroup.ofMember(empty, fork);
    group.apply({ kind: 'load', products: [{ name: 'tux', quantity: 1, priceCents: 1 }] });
    group.apply({ kind: 'deliver', delivery: { action: 'add', name: 'tux', units: 2 }, quantityMax: 3 }, 100);

    OfflineGroup.ofExport(group.export(), restored);
    expect(restored.digest()).toBe(fork.digest());

    Object.assign(fork.ledger.find('tux') ?? {}, { details: { shelf: 'A' } });
    expect(() => OfflineGroup.ofExport(group.export(), restored)).toThrow('the field shelf');
  });
});
