import { expect, it } from '@jest/globals';
import { importHint } from './import-hint.js';

const image = { TOYSTORE_IMAGE: '1' };

it.each([
  ['a file', 'a.toystore', undefined, {}, 'import a.toystore --data-dir DIR'],
  ['a stream, with settings', undefined, 'store.env', {}, 'import FILE --env store.env --data-dir DIR'],
  ['a file in a container', 'a.toystore', undefined, image, 'import a.toystore --data-dir DIR'],
  ['a stream that leaves a container', undefined, undefined, image, 'follow docs/store/containers.md'],
])('the hint after an export to %s says how to import it', (_, file, environmentFile, env, expected) => {
  expect(importHint({ file, environmentFile }, env)).toContain(expected);
});
