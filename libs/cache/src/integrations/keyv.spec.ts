import { expect, it } from '@jest/globals';
import type { Keyv } from 'keyv';

import { createKeyv, type KeyvStore } from './keyv.js';

it('rejects a Keyv class that is older than version 6, and names the command that upgrades it', () => {
  const Keyv5 = class {} as typeof Keyv;

  expect(() => createKeyv(Keyv5, {} as KeyvStore)).toThrow('npm install cache-manager@8 keyv@6');
});
