import { describe, expect, it } from '@jest/globals';
import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { withPlantedCopy } from '../planted-build.js';
import type { PlantedBug } from '../scenarios/scenario.js';

const library = fileURLToPath(new URL('../../../../libs/cache', import.meta.url));
const jest = createRequire(import.meta.url).resolve('jest/bin/jest');
const timeoutMs = 900_000;

/** Runs the oracle's tests of one mode on the compiled package in `folder`, and returns Jest's report. */
function runOracle(folder: string, mode: string, extent: 'sample' | 'all'): Promise<string> {
  const moduleNameMapper = JSON.stringify({ '^\\.\\./\\.\\./src/(.*)$': join(folder, '$1') });
  const args = [
    jest,
    'src/oracle',
    '-t',
    `mode ${mode}`,
    `--moduleNameMapper=${moduleNameMapper}`,
    '--reporters=default',
  ];
  const env = { ...process.env, CACHE_ORACLE: extent, FORCE_COLOR: '0' };
  const options = { cwd: library, env, maxBuffer: 1e8, timeout: timeoutMs };
  return new Promise((resolve) =>
    execFile(process.execPath, args, options, (_error, _output, report) => resolve(report)),
  );
}

/** Each bug removes a rule, or one part of it. `violation` is the start of a line that the oracle must then report. */
const rules: { rule: string; mode: string; bug: PlantedBug; violation: string }[] = [
  {
    rule: 'a set removes the differing copies of other instances',
    mode: 'acrossInstances',
    bug: [
      'cache-manager/own-data-loads.js',
      'mode.replaced(key, digest);',
      'if (!followsRead) mode.replaced(key, digest);',
    ],
    violation: '[stale] a route',
  },
  {
    rule: 'a set keeps the equal copies of other instances',
    mode: 'acrossInstances',
    bug: ['cache-manager/own-data-loads.js', 'mode.replaced(key, digest);', 'mode.replaced(key, undefined);'],
    violation: '[endless loads] cache-aside in a request',
  },
  {
    rule: 'a route serves only what it produced',
    mode: 'default',
    bug: ['interceptor/route-identity.js', 'return routeVariantOf(key, number);', 'return routeVariantOf(key, 0);'],
    violation: '[foreign value] a route with key and a route with key',
  },
  {
    rule: 'get finds only the response that its own request would receive',
    mode: 'default',
    bug: ['interceptor/route-audience.js', "found.kind === 'key' && found.key === key", 'true'],
    violation: '[foreign value] a route with key and cache-aside in a request',
  },
  {
    rule: 'a missed get removes the responses that it withheld',
    mode: 'default',
    bug: ['serving/direct-read.js', 'remove(state, key);', ';'],
    violation: '[stale] a route',
  },
  {
    rule: 'a hit skips only what is written below @Cached',
    mode: 'default',
    bug: ['interceptor/cache.interceptor.js', 'if (isWrapped(call))', 'if (false)'],
    violation: '[skipped check] a wrapped route',
  },
  {
    rule: 'an entry depends on the keys that its load read',
    mode: 'default',
    bug: ['serving/nested-reads.js', 'load.sources.set(key, mergedSource(load.sources.get(key), source));', ';'],
    violation: '[stale] wrap in a route',
  },
  {
    rule: 'a load that uses the bridge is not cached while a database is followed',
    mode: 'followPostgres',
    bug: ['modes/database-mode.js', 'database.readUnfollowed()', 'undefined'],
    violation: '[unsafe hit] cache-aside in a route',
  },
  {
    rule: 'a miss belongs to its request',
    mode: 'default',
    bug: ['cache-manager/awaited-sets.js', 'if (!this.byCaller.has(caller))', 'return; if (false)'],
    violation: '[stale] a helper that awaits before get',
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
      expect(await runOracle(join(library, 'dist'), mode, 'all')).toMatch(/^Tests: +\d+ skipped, 2 passed/m);
    },
    timeoutMs,
  );

  it.each(rules)(
    'fails in its default sample without the rule that $rule',
    async ({ mode, bug, violation }) => {
      expect(await withPlantedCopy(library, bug, (copy) => runOracle(copy, mode, 'sample'))).toContain(violation);
    },
    timeoutMs,
  );
});
