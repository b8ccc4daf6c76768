import { describe, expect, it } from '@jest/globals';
import { shellWord } from './shell-word.js';

describe('shellWord', () => {
  it.each([
    ['/tmp/store-1', '/tmp/store-1'],
    ['/tmp/my store', `'/tmp/my store'`],
    [`/tmp/o'toole`, `'/tmp/o'\\''toole'`],
    ['http://[::1]:8080', `'http://[::1]:8080'`],
  ])('quotes a POSIX shell argument only if it has special characters: %s is written as %s', (word, written) => {
    expect(shellWord(word, 'linux')).toBe(written);
  });

  it.each([
    ['http://127.0.0.1:9000/products', 'http://127.0.0.1:9000/products'],
    ['C:\\my store', '"C:\\my store"'],
    [`C:\\o'toole & co`, `"C:\\o'toole & co"`],
    ['D:\\', '"D:\\."'],
    ['http://a:1,http://b:2', '"http://a:1,http://b:2"'],
    [`C:\\o'toole\\$toys`, `'C:\\o''toole\\$toys'`],
  ])('quotes a Windows shell argument only if it has special characters: %s is written as %s', (word, written) => {
    expect(shellWord(word, 'win32')).toBe(written);
  });
});
