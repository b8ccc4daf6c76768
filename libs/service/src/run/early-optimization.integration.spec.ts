import { spawnSync } from 'node:child_process';
import { expect, it } from '@jest/globals';
import { flagFor } from './early-optimization.js';

it('flagFor returns only V8 flags that the running Node.js accepts', () => {
  const flags = [flagFor(process.versions.v8) ?? []].flat();

  const { status, stderr } = spawnSync(process.execPath, [...flags, '--eval', '0'], { encoding: 'utf8' });

  expect([status, stderr]).toEqual([0, '']);
});

it.each([
  ['11.3.244.8-node.38', true],
  ['11.8.172.17-node.20', false],
  ['14.6.202.34-node.34', true],
  ['15.0.1', false],
])(
  'flagFor returns a V8 optimization flag only for tested V8 versions (version %s gets a flag: %s)',
  (version, getsOne) => {
    expect(flagFor(version) !== undefined).toBe(getsOne);
  },
);
