import { describe, expect, it } from '@jest/globals';

import { parseProductName } from './product-name.js';

describe('parseProductName', () => {
  it.each([
    'tux',
    'Tux',
    '7 wonders',
    'a',
    "O'Neill's bear",
    'a-b_c.d',
    'poupée',
    'Ärger',
    'кукла',
    '人形',
    'a'.repeat(64),
    'é'.repeat(64),
    '🐧'.repeat(64),
    'Lego® car (red), 3+',
    'AT&T phone',
    'ball/bat',
    'a\\b',
    '"big" bear',
    '<b>bold</b>',
    '100% cotton',
    '%2F',
    'what?#;:',
    '=1+1',
    '+1',
    '@x',
    '-tux',
    '.tux',
    "'tux'",
    '...',
    '../',
    'toy\u00a0car',
    '❤️ bear',
    '👨‍👩‍👧 family',
    '🏴\u{e0067}\u{e0062}\u{e0065}\u{e006e}\u{e0067}\u{e007f} flag',
    'خانه\u200cهای',
  ])('returns the valid name %j unchanged', (name) => {
    expect(parseProductName(name)).toBe(name);
  });

  it('normalizes a decomposed name to its composed form', () => {
    expect(parseProductName('poupe\u0301e')).toBe('poup\u00e9e');
  });

  it.each([
    '',
    ' ',
    ' tux',
    'tux ',
    '\u00a0tux',
    'tux\u3000',
    '.',
    '..',
    'a\r\nb',
    'a\n',
    'a\u2028b',
    'a\u0085b',
    'a\u0000',
    'a\t',
    '\u202etux',
    'a\u200bb',
    '\ufefftux',
    'a\u00adb',
    '\u0301tux',
    '\u200d',
    '\ud800',
    'a'.repeat(65),
    '🐧'.repeat(65),
    'a'.repeat(10_000),
  ])('rejects the invalid name %j', (name) => {
    expect(parseProductName(name)).toBeUndefined();
  });

  it.each([[undefined], [null], [1], [['tux']], [{}]])('rejects %j, which is not a string', (value) => {
    expect(parseProductName(value)).toBeUndefined();
  });
});
