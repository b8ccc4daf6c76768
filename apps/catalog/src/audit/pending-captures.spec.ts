import 'reflect-metadata';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { PendingCaptures } from './pending-captures.js';

afterEach(() => void jest.useRealTimers());

describe('the captures that await their download', () => {
  it('have a size limit, and free their space when they are taken or expire', () => {
    jest.useFakeTimers();
    const captures = new PendingCaptures();
    const large = new Uint8Array(64 * 1024 * 1024);

    captures.add('a', () => large);
    expect(() => captures.add('b', () => large)).toThrow('Too many exports');
    expect(captures.take('a').length).toBe(large.length);
    captures.add('b', () => large);
    jest.runAllTimers();

    expect(() => captures.take('b')).toThrow('has expired');
  });
});
