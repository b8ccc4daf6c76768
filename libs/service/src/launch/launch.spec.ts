import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { areInputsUnchanged, areModulesWanted, bundleFiles, describeInput } from './launch.js';

describe('a bundle', () => {
  let root: string;
  const project = (): string => join(root, 'apps/shop');
  const input = (): string => join(root, 'module.js');

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'launch-'));
    mkdirSync(join(project(), 'bundle'), { recursive: true });
    writeFileSync(input(), 'one');
    utimesSync(input(), 1, 1);
    writeFileSync(join(project(), bundleFiles.inputs), JSON.stringify([describeInput(root, 'module.js')]));
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it.each([
    ['is run while its modules are untouched', () => undefined, true],
    ['is run when a module was compiled again to the same text', () => writeFileSync(input(), 'one'), true],
    ['is not run when a module has changed', () => writeFileSync(input(), 'two'), false],
    ['is not run when a module is gone', () => rmSync(input()), false],
    ['is not run when its build did not end', () => rmSync(join(project(), bundleFiles.inputs)), false],
  ])('%s', (_, change, isRun) => {
    change();

    expect(areInputsUnchanged(project())).toBe(isRun);
  });
});

describe('the unbundled modules', () => {
  it.each([
    [[], { NODE_OPTIONS: '--max-old-space-size=128' }, false],
    [['--import=file:///lab/preload/orphan-guard.mjs'], {}, false],
    [['--import=file:///lab/preload/orphan-guard.mjs'], { NODE_OPTIONS: '--import ./tracing.mjs' }, true],
    [['-r', './tracing.js'], {}, true],
    [['--enable-source-maps'], {}, true],
    [['--inspect-brk'], {}, true],
    [[], { WATCH_REPORT_DEPENDENCIES: '1' }, true],
  ])('are selected with the Node.js flags %j and the environment %j: %s', (execArgv, env, areWanted) => {
    expect(areModulesWanted({ execArgv, env })).toBe(areWanted);
  });
});
