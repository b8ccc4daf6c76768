import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { configurationOf, decodeConfiguration, encodeConfiguration, type MemberKind } from './configuration.js';
import type { ReplicaId } from './ids.js';
import { textOf } from './testing/text-bytes.js';

const member = fc.record({
  id: fc.string({ minLength: 1, maxLength: 20, unit: 'binary' }) as unknown as fc.Arbitrary<ReplicaId>,
  kind: fc.constantFrom<MemberKind>('voter', 'learner', 'returning'),
  priority: fc.nat({ max: 1000 }),
  storeId: fc.maxSafeNat(),
  context: fc.string({ unit: 'binary' }),
});

describe('an encoded membership configuration', () => {
  it('decodes to the same members, ordered by id, and is always printable ASCII', async () => {
    await fc.assert(
      fc.property(fc.uniqueArray(member, { selector: ({ id }) => id, maxLength: 4 }), (members) => {
        const bytes = encodeConfiguration(configurationOf(members));

        expect(decodeConfiguration(bytes)).toEqual(configurationOf(members.reverse()));
        expect(textOf(bytes)).toMatch(/^[ -~]*$/);
      }),
    );
  });

  it.each([
    ['nothing', ''],
    ['invalid JSON', '{"members":['],
    ['a JSON value of the wrong shape', '[]'],
    ['a member without a store id', '{"members":[{"id":"a","kind":"voter","priority":1,"context":""}]}'],
    ['an invalid kind', '{"members":[{"id":"a","kind":"witness","priority":1,"storeId":0,"context":""}]}'],
  ])('fails to decode if it contains %s', (_name, text) => {
    const bytes = Uint8Array.from(text, (character) => character.charCodeAt(0));

    expect(() => decodeConfiguration(bytes)).toThrow(/a membership entry must contain a configuration/);
  });
});
