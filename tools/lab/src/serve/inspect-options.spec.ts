import { describe, expect, it } from '@jest/globals';
import { inspectFlags, parseInspectOptions } from './inspect-options.js';

const all = ['frontend', 'catalog', 'order-1'];

describe('the options of nx serve', () => {
  it.each([
    [[], [undefined, undefined, undefined]],
    [['--inspect'], [9229, 9230, 9231]],
    [['--inspect=order-1'], [undefined, undefined, 9229]],
    [
      ['--inspect', 'catalog', '--inspect-port', '9300'],
      [undefined, 9300, undefined],
    ],
    [
      ['--inspect-port=9300', '--inspect'],
      [9300, 9301, 9302],
    ],
  ])('%j open inspectors on the ports %j', (args, ports) => {
    expect(all.map((name) => inspectFlags(parseInspectOptions(args), name, all))).toEqual(
      ports.map((port) => (port === undefined ? [] : [`--inspect=127.0.0.1:${port}`])),
    );
  });

  it.each(['--port=9000', '--inspect --port=9000', '--inspect=0.0.0.0:9229', '--inspect-port=9300'])(
    'do not include %s',
    (line) => {
      expect(() => parseInspectOptions(line.split(' '))).toThrow(`nx serve does not accept ${line}. To debug, use`);
    },
  );
});
