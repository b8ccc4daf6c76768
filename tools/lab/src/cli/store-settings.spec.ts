import { describe, expect, it } from '@jest/globals';
import { type ConfiguredProcess, documentedSettings } from '@toystore/service/testing';
import { storeTopology } from '../topology/store-topology.js';
import { storeSettings } from './store-settings.js';

const processes: Readonly<Record<ConfiguredProcess, string>> = {
  Catalog: 'catalog',
  'Order replica': 'order-2',
  Frontend: 'frontend',
};
const basePort = 9000;

/** Returns the environment of one process when the user starts the store with `env`, from the folder /typed. */
function environmentOf(name: string, env: Record<string, string>): Record<string, string | undefined> {
  const settings = storeSettings(env, (path) => `/typed/${path}`);
  const specs = storeTopology({ basePort, dataDir: '/var/store', repoRoot: '/repo', env: settings });
  return { ...env, ...specs.find((spec) => spec.name === name)?.env };
}

describe('an environment variable that is set for npm start', () => {
  const documented = (Object.keys(processes) as ConfiguredProcess[]).flatMap((process) =>
    documentedSettings(process).map((setting) => ({ ...setting, process })),
  );

  it.each(documented.filter(({ withStart }) => withStart === 'Passed on'))(
    'is forwarded if the settings documentation marks it "Passed on": $variable reaches the $process process',
    ({ process, variable }) => {
      const value = variable === 'PORT' ? String(basePort) : 'given';

      const reached = environmentOf(processes[process], { [variable]: value })[variable];

      expect([value, `/typed/${value}`]).toContain(reached);
    },
  );

  it.each(documented.filter(({ withStart }) => withStart === 'Rejected'))(
    'is rejected with a reason if the docs list it as "Rejected": $variable of the $process process',
    ({ variable }) => {
      expect(() => storeSettings({ [variable]: 'given' }, String)).toThrow(
        new RegExp(`nothing was started[^]*${variable}=given: .{20}`),
      );
    },
  );

  it.each(documented.filter(({ withStart }) => !['Passed on', 'Rejected'].includes(withStart)))(
    'determines the host or port of each process as documented: $variable of the $process process',
    ({ process, variable, withStart }) => {
      const [, source = '', distance = '0'] = /^`(\w+)`(?: \+ (\d+))?$/.exec(withStart) ?? [];
      const given = source === 'PORT' ? basePort : '::1';

      const reached = environmentOf(processes[process], { [source]: String(given) })[variable];

      // The test checks the second order replica, whose port is one higher than the documented port of the first.
      const replica = process === 'Order replica' ? 1 : 0;
      expect(reached).toBe(typeof given === 'number' ? String(given + Number(distance) + replica) : given);
    },
  );

  it("is resolved against the user's working directory if it is a path", () => {
    expect(environmentOf('catalog', { TOYS_CSV: 'my.csv' })['TOYS_CSV']).toBe('/typed/my.csv');
  });

  it('counts as not set when it is empty', () => {
    expect(storeSettings({ MEMBERS: '', HOST: '' }, String)).toEqual({});
  });
});
