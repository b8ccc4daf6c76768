import { expect, it } from '@jest/globals';
import { Inbox } from './inbox.js';

it('Inbox delays peer and service messages until a starting Maelstrom node is running, and client messages until the node sends init_ok', () => {
  const written: string[] = [];
  const inbox = new Inbox((line) => written.push(line));
  const add = (src: string): void => inbox.add({ from: src, src, to: 'n0', body: {}, line: src });

  for (const src of ['c3', 'n1']) add(src);
  written.push('awake');
  inbox.advance('awake');
  for (const src of ['c4', 'lin-kv']) add(src);
  written.push('ready');
  inbox.advance('ready');
  inbox.advance('awake');
  add('c5');

  expect(written).toEqual(['awake', 'n1', 'lin-kv', 'ready', 'c3', 'c4', 'c5']);
});
