import { expect, it } from '@jest/globals';
import { parsePacket } from './packet.js';

const message = JSON.stringify({ src: 'n0', dest: 'n1', body: { entries: Array(100).fill(100) } });

it.each([
  ['two long messages', message + message, /parser reports: .*position \d+[^]*\]\}\}\{"src"[^]*share a line/],
  ['single quotes', "{'src': 'n0'}", /parser reports: .*position 1/],
  ['null', 'null', /not an object/],
  ['a null src', '{"src":null,"dest":"n1","body":{}}', /"src" must be a string, but is null/],
  ['no dest', '{"src":"n0","dst":"n1","body":{}}', /"dest" must be a string, but is missing/],
  ['a body that was encoded twice', '{"src":"n0","dest":"n1","body":"{}"}', /"body" must be an object/],
])("a Maelstrom node's output line with %s is rejected with an explanation", (_what, line, reason) => {
  expect(parsePacket('n0', line)).toEqual({ problem: expect.stringMatching(reason) });
});
