import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { targetOf } from './key-spelling.js';

const uuid = '03f2b8c1-0a4d-4e6b-9c0f-5d1a2b3c4d5e';

it.each([
  [['7', '007', '+7', '7.0', '0x7', '7e0', ' 7']],
  [['9007199254740993', '09007199254740993']],
  [[uuid, uuid.toUpperCase(), uuid.replaceAll('-', ''), `{${uuid}}`]],
  [['7/parts:3', '07/Parts:03']],
  [['maker-7', 'maker-007']],
  [['caf\u00e9', 'CAFE\u0301']],
  [['Würfel 7', 'W%C3%BCrfel%207', 'w%c3%bcrfel%20007']],
  [['a/b@c', 'a%2Fb%40c']],
  [['100%', '100%25']],
  [['%E4 ü', '%25E4%20%C3%BC']],
])('gives the names %j one invalidation target', (names) => {
  expect(new Set(names.map((name) => targetOf(`toys/${name}`))).size).toBe(1);
});

it('keeps different IDs, and the whole collection, apart', () => {
  const names = ['', '0', '7', '70', '-7', '17', '107', '1.5', '1.05', '9007199254740992', '9007199254740993'];

  expect(new Set(names.map((name) => targetOf(`toys/${name}`))).size).toBe(names.length);
});

it('gives a name and its percent-encoded spelling one target, which is not a variant', async () => {
  const names = fc.string({ unit: fc.constantFrom(...'%%0027aA5ü /', '%0A', '%C3') });

  await fc.assert(
    fc.property(names, (name) => {
      expect(targetOf(`toys/${encodeURIComponent(name)}`)).toBe(targetOf(`toys/${name}`));
      expect(targetOf(`toys/${name}`)).not.toContain('\n');
    }),
    { numRuns: 2_000 },
  );
});

it('gives a name and its upper-case spelling one target', async () => {
  const names = fc.array(fc.constantFrom(...'0007aex-_ ', uuid, uuid.slice(0, 23))).map((parts) => parts.join(''));

  await fc.assert(
    fc.property(names, (name) => targetOf(`toys/${name}`) === targetOf(`toys/${name.toUpperCase()}`)),
    { numRuns: 2_000 },
  );
});

it('maps a target to itself', async () => {
  const names = fc.array(fc.constantFrom(...'007exXİ+-./: {}%a', uuid)).map((parts) => parts.join(''));

  await fc.assert(fc.property(names, (name) => targetOf(targetOf(`toys/${name}`)) === targetOf(`toys/${name}`)));
});
