import { describe, expect, it } from '@jest/globals';
import { parseLabCommand } from '../control/lab-command.js';
import { parseFaultWish } from '../faults/process-faults.js';
import { breakagesOf } from './fault-shortcuts.js';

const traits = { dataDir: '/tmp/store', hasFaults: true, isOnServer: false, hasStandByCatalogs: false };

describe('the keyboard faults of the lab page', () => {
  it('are valid lab commands, each with a unique key and the data folder of the store', () => {
    const all = breakagesOf(traits);

    expect(new Set(all.map(({ key }) => key)).size).toBe(all.length);
    for (const { order, command } of all) {
      const parsed = parseLabCommand(JSON.parse(JSON.stringify(order)));
      if (parsed.kind === 'fault') expect(parseFaultWish(parsed.order)).toMatchObject({ kind: 'kill' });
      expect(command).toContain(` --data-dir ${traits.dataDir}`);
    }
  });

  it('omit those that need fault injection when it is disabled', () => {
    const all = breakagesOf({ ...traits, hasFaults: false });

    expect(all.map(({ key }) => key)).toEqual(['l', 'p', 'c', 'f', 'm']);
  });

  it('report that pausing is unavailable on a platform without it', () => {
    const pause = breakagesOf({ ...traits, canPause: false }).find(({ key }) => key === 'p');

    expect(pause?.what).toMatch(/^Not available on Windows/);
  });

  it('do not offer to isolate the leader when a server stores the log', () => {
    const keys = breakagesOf({ ...traits, isOnServer: true }).map(({ key }) => key);

    expect(keys).toEqual(['l', 'p', 'c', 'f', 'a', 'm']);
  });

  it('predict that sales stop only if there is no standby catalog', () => {
    const ofCatalog = (hasStandByCatalogs: boolean) =>
      breakagesOf({ ...traits, hasStandByCatalogs }).find(({ key }) => key === 'c')?.what;

    expect(ofCatalog(false)).toMatch(/^Sales stop/);
    expect(ofCatalog(true)).toMatch(/^Another catalog takes over/);
  });
});
