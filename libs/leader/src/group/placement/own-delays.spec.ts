import { expect, it } from '@jest/globals';
import { OwnDelays } from './own-delays.js';

it.each([
  ['one pause', [...Array<number>(10).fill(0), 900], 0, undefined],
  ['constant stalls', Array<number>(8).fill(700), 2100, 700],
])('a busy process explains slow calls only by lasting delays: %s', (_, delaysMs, busyMs, stallMs) => {
  const delays = new OwnDelays();
  let at = 0;

  for (const lateMs of delaysMs) delays.ticked({ at: (at += 250 + lateMs), lateMs, cpuMs: at });

  expect([delays.busyMs, delays.stallMs]).toEqual([busyMs, stallMs]);
});
