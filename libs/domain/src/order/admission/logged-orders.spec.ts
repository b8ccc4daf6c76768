import { describe, expect, it } from '@jest/globals';
import { FakeCatalog } from '../testing/fake-catalog.js';
import { ScriptedGroup } from '../testing/scripted-group.js';
import { shop, untilSessionIsOpen } from '../testing/shopper.js';

const order = '"key":"k","fingerprint":"b19769de381accc8","name":"tux","quantity":3';

describe('an order in the log', () => {
  it('is serialized to the same JSON that earlier releases write', async () => {
    const entry = `{"kind":"sales","first":1,"sales":[{${order},"outcome":"sold"}]`;
    const group = new ScriptedGroup(new FakeCatalog({ tux: 9 }));
    const leader = group.addReplica('order-a');
    await group.elect(leader);
    await untilSessionIsOpen(leader);

    await shop(group, { quantity: 3, name: 'tux', key: 'k' });
    group.end();

    expect(group.entries.map(({ command }) => JSON.stringify(command))).toContainEqual(expect.stringContaining(entry));
  });
});
