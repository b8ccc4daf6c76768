import { describe, expect, it } from '@jest/globals';
import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';

import { withPlantedCopy } from '../planted-build.js';
import type { PlantedBug } from '../scenarios/scenario.js';

const library = join(import.meta.dirname, '../../../../libs/cache');
const jest = createRequire(import.meta.url).resolve('jest/bin/jest');
const timeoutMs = 900_000;

/** Runs the oracle's tests of one mode on the compiled package in `folder`, and returns Jest's report. */
function runOracle(folder: string, mode: string): Promise<string> {
  const moduleNameMapper = JSON.stringify({ '^\\.\\./\\.\\./src/(.*)$': join(folder, '$1') });
  const args = [
    jest,
    'src/oracle',
    '-t',
    `mode ${mode}`,
    `--moduleNameMapper=${moduleNameMapper}`,
    '--reporters=default',
  ];
  const env = { ...process.env, FORCE_COLOR: '0' };
  const options = { cwd: library, env, maxBuffer: 1e8, timeout: timeoutMs };
  return new Promise((resolve) =>
    execFile(process.execPath, args, options, (_error, _output, report) => resolve(report)),
  );
}

/** Each bug removes a rule, or one part of it. `violation` is the start of a line that the oracle must then report. */
const rules: { rule: string; mode: string; bug: PlantedBug; violation: string }[] = [
  {
    rule: 'a route serves only what it produced',
    mode: 'default',
    bug: ['interceptor/route-survey.js', 'number: ++routeCount', 'number: 0'],
    violation: '[foreign value] a route whose key replaces the URL and a route whose key replaces the URL',
  },
  {
    rule: 'the key includes the arguments',
    mode: 'default',
    bug: ['interceptor/request-key.js', 'let values = parameters;', 'let values = [];'],
    violation: '[foreign value] a route with an argument from an ignored header',
  },
  {
    rule: 'a hit skips only the method',
    mode: 'default',
    bug: [
      'interceptor/route-call.js',
      '    run(next) {',
      // After a hit, the next request for the URL skips the rest of the pipeline.
      `run(next) {
        const hits = (this.route.hits ??= new Map());
        const { url } = this.request;
        const hit = hits.get(url);
        if (hits.delete(url)) return new Observable((to) => (to.next(hit), to.complete()));
        return this.runAll(next).pipe(tap((result) => this.served && !this.load && hits.set(url, result)));
      }
      runAll(next) {`,
    ],
    violation: '[skipped check] a route with a later interceptor',
  },
  {
    rule: 'an entry depends on the keys that its load read',
    mode: 'default',
    bug: ['serving/nested-reads.js', 'add(load, baseTargetOf(key), readAt);', ';'],
    violation: '[stale] wrap in a route',
  },
  {
    rule: 'an invalidation covers every spelling of an ID',
    mode: 'default',
    bug: ['core/key-spelling.js', 'plainName.test(name)', 'true'],
    violation: '[stale] a route',
  },
];

describe("the cache's oracle", () => {
  it.each(['default', 'acrossInstances', 'subscriber', 'followPostgres'])(
    'finds no violation in any combination of the mode %s',
    async (mode) => {
      expect(await runOracle(join(library, 'dist'), mode)).toMatch(/^Tests: +\d+ skipped, 2 passed/m);
    },
    timeoutMs,
  );

  it.each(rules)(
    'fails without the rule that $rule',
    async ({ mode, bug, violation }) => {
      expect(await withPlantedCopy(library, bug, (copy) => runOracle(copy, mode))).toContain(violation);
    },
    timeoutMs,
  );
});
