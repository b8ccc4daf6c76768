import { spawnSync } from 'node:child_process';
import { describe, expect, it } from '@jest/globals';
import { workspace } from './task-graph.js';

describe('an unknown command-line flag', () => {
  it.each([
    'tools/lab/dist/main.js',
    'tools/simulate/dist/main.js',
    'tools/simulate/dist/main.js chaos',
    'tools/bench/dist/main.js',
  ])('makes %s exit with code 2', (command) => {
    const { status } = spawnSync(process.execPath, [...command.split(' '), '--no-such-flag'], { cwd: workspace });

    expect(status).toBe(2);
  });
});
