import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { parseToys } from '@toystore/toy-list';
import { longToyList } from '../testing/long-toy-list.js';
import { ToyListParser } from './toy-list-parser.js';

const list = Buffer.from(longToyList(300));

afterEach(() => {
  jest.useRealTimers();
});

describe('ToyListParser with a long list', () => {
  it('returns the same toys and problems as the main thread, in the order of the calls', async () => {
    const parser = new ToyListParser();
    const cases = [{ options: { skip: ['name=block-7'] } }, { encoding: 'unknown' }];
    const results: unknown[] = [];

    await Promise.all(cases.map(async (options) => results.push(await parser.parse(list, options))));

    expect(results).toEqual(cases.map((options) => parseToys(list, options)));
  });

  it('rejects the ninth concurrent list, ends the others at the time limit, and then accepts lists again', async () => {
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] });
    const parser = new ToyListParser();
    const pending = Array.from({ length: 8 }, () => parser.parse(list, {}));

    await expect(parser.parse(list, {})).rejects.toThrow('already reading 8 toy lists. Nothing was changed');
    for (const parsed of pending) {
      await jest.advanceTimersByTimeAsync(45_000);
      expect(await parsed).toMatchObject({ problems: [{ where: 'the list was not read within 45 s' }] });
    }
    expect(await parser.parse(list, {})).toMatchObject({ kind: 'valid' });
  });
});
