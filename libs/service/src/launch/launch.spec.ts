import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { areInputsUnchanged, areModulesWanted, bundleFiles, describeInput } from './launch.js';

describe('a service’s prebuilt bundle', () => {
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
    ['is used while its source modules are unchanged', () => undefined, true],
    ['is used when a module was recompiled to the same content', () => writeFileSync(input(), 'one'), true],
    ['is not used when a module has changed', () => writeFileSync(input(), 'two'), false],
    ['is not used when a module was deleted', () => rmSync(input()), false],
    ['is not used when its build did not finish', () => rmSync(join(project(), bundleFiles.inputs)), false],
  ])('is checked against the modules that it was built from, and %s', (_, change, isRun) => {
    change();

    expect(areInputsUnchanged(project())).toBe(isRun);
  });
});

describe('areModulesWanted (whether to run the unbundled modules instead of the bundle)', () => {
  it.each([
    [[], { NODE_OPTIONS: '--max-old-space-size=128' }, false],
    [['--import=file:///lab/preload/orphan-guard.mjs'], {}, false],
    [['--import=file:///lab/preload/orphan-guard.mjs'], { NODE_OPTIONS: '--import ./tracing.mjs' }, true],
    [['-r', './tracing.js'], {}, true],
    [['--enable-source-maps'], {}, true],
    [['--inspect-brk'], {}, true],
    [[], { WATCH_REPORT_DEPENDENCIES: '1' }, true],
  ])(
    'is true when a debugger, source maps, watch mode or a tracing hook needs the modules (flags %j, environment %j: %s)',
    (execArgv, env, areWanted) => {
      expect(areModulesWanted({ execArgv, env })).toBe(areWanted);
    },
  );
});
