import { describe, expect, it } from '@jest/globals';
import { parseLabCommand } from '../control/lab-command.js';
import { parseFaultCommand } from '../faults/process-faults.js';
import { faultShortcuts } from './fault-shortcuts.js';

const traits = { dataDir: '/tmp/store', hasFaults: true, isOnServer: false, hasStandbyCatalogs: false };

describe('the keyboard shortcuts that inject faults from the demo page', () => {
  it("are valid CLI commands, each with a unique key and the store's --data-dir", () => {
    const all = faultShortcuts(traits);

    expect(new Set(all.map(({ key }) => key)).size).toBe(all.length);
    for (const { order, command } of all) {
      const parsed = parseLabCommand(JSON.parse(JSON.stringify(order)));
      if (parsed.kind === 'fault') expect(parseFaultCommand(parsed.order)).toMatchObject({ kind: 'kill' });
      expect(command).toContain(` --data-dir ${traits.dataDir}`);
    }
  });

  it('omit the shortcuts that need --faults when the store was started without it', () => {
    const all = faultShortcuts({ ...traits, hasFaults: false });

    expect(all.map(({ key }) => key)).toEqual(['l', 'p', 'c', 'f', 'm']);
  });

  it('describe the pause shortcut as unavailable on a platform that cannot pause processes', () => {
    const pause = faultShortcuts({ ...traits, canPause: false }).find(({ key }) => key === 'p');

    expect(pause?.what).toMatch(/^Not available on Windows/);
  });

  it('do not offer to isolate the leader when an external server stores the replicated log', () => {
    const keys = faultShortcuts({ ...traits, isOnServer: true }).map(({ key }) => key);

    expect(keys).toEqual(['l', 'p', 'c', 'f', 'a', 'm']);
  });

  it('warn that killing the catalog stops sales only if there is no standby catalog', () => {
    const ofCatalog = (hasStandbyCatalogs: boolean) =>
      faultShortcuts({ ...traits, hasStandbyCatalogs }).find(({ key }) => key === 'c')?.what;

    expect(ofCatalog(false)).toMatch(/^Sales stop/);
    expect(ofCatalog(true)).toMatch(/^Another catalog takes over/);
  });
});
