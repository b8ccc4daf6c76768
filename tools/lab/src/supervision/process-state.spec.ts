import { describe, expect, it } from '@jest/globals';
import { decideAction, type ProcessAction, type ProcessState } from './process-state.js';

const supervised = (state: ProcessState) => ({ name: 'order-2', state, pid: state === 'dead' ? null : 4711 });

describe('decideAction, which validates a start, kill, pause or resume against the state of a process', () => {
  it.each<[ProcessAction, ProcessState, ProcessState]>([
    ['start', 'dead', 'running'],
    ['kill', 'running', 'dead'],
    ['kill', 'paused', 'dead'],
    ['pause', 'running', 'paused'],
    ['resume', 'paused', 'running'],
  ])('returns the next state for a valid action: %s on a %s process makes it %s', (action, state, next) => {
    expect(decideAction(action, supervised(state))).toBe(next);
  });

  it.each<[ProcessAction, ProcessState, string, RegExp]>([
    ['start', 'running', 'already-running', /order-2 is already running \(pid 4711\)/],
    ['start', 'paused', 'already-running', /paused, not dead.*lab -- resume order-2/],
    ['kill', 'dead', 'already-dead', /already dead.*lab -- start order-2/],
    ['pause', 'dead', 'already-dead', /cannot be paused/],
    ['pause', 'paused', 'already-paused', /lab -- resume order-2/],
    ['resume', 'dead', 'already-dead', /cannot be resumed/],
    ['resume', 'running', 'not-paused', /not paused \(pid 4711\)/],
  ])('rejects an action that does not fit the state: %s on a %s process throws %s', (action, state, code, message) => {
    expect(() => decideAction(action, supervised(state))).toThrow(
      expect.objectContaining({ code, message: expect.stringMatching(message) }),
    );
  });
});
