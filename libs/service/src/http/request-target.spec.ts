import { describe, expect, it } from '@jest/globals';

import { plainTarget } from './request-target.js';

describe('plainTarget (normalizes an HTTP request target)', () => {
  it.each([
    ['/', '/'],
    ['/?a', '/?a'],
    ['/a', '/a'],
    ['/a/', '/a'],
    ['/a//', '/a/'],
    ['/a/?b=/', '/a?b=/'],
    ['/a?b/', '/a?b/'],
    ['/a%2F', '/a%2F'],
    ['/a%2F/', '/a%2F'],
    ['//', '/'],
  ])(
    'removes one trailing slash from any path but the root, and changes nothing else (%s gives %s)',
    (target, path) => {
      expect(plainTarget(target)).toEqual({ path });
    },
  );

  it.each([
    ['http://a/b/', '/b', 'a'],
    ['HTTP://a:80', '/', 'a:80'],
    ['https://[::1]:8080?b', '/?b', '[::1]:8080'],
    ['http://a//b', '//b', 'a'],
  ])('splits %s into the path %s and the host %s', (target, path, host) => {
    expect(plainTarget(target)).toEqual({ path, host });
  });

  it.each(['', '*', 'a', 'a:80', 'http:///a', 'http://', 'http://a@b/c', 'http://a b/', 'ftp://a/b', 'file:///a'])(
    'returns undefined for a target that is neither an absolute path nor a valid HTTP URL without credentials: %j',
    (target) => {
      expect(plainTarget(target)).toBeUndefined();
    },
  );
});
