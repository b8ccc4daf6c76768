import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['testing'], // fakes and the simulator
    ['module', 'cache-manager', 'publishing', 'leader', 'postgres'], // what an application imports: to cache, or as the owner of the data
    ['interceptor', 'invalidation', 'lease', 'metrics'], // cached routes; the owner's DELETEs; heartbeats
    ['instances'], // leases and changes among equal instances
    ['modes'], // the four ways to learn of writes
    ['serving'], // `CoherentCache`: runs loads and holds what they bring
    ['serving/cache-runtime'], // a store with its mode
    ['serving/cache-options'],
    ['serving/followed-database', 'serving/other-instances'], // what `postgres` and `instances` give their modes
    ['serving/cache-store'], // what a mode is built on
    ['serving/cache-advice', 'serving/invalidation-tally'],
    ['serving/cache-mode'], // what a mode provides
    ['serving/read-request', 'serving/difference', 'serving/cache-report', 'serving/cache-settings'],
    ['serving/look-up-terms', 'serving/past-requests', 'serving/group-keys', 'serving/response', 'serving/miss-causes'],
    ['serving/served-as', 'serving/loaded', 'serving/cache-errors', 'serving/cache-counters'],
    ['integrations'], // recognizes optional libraries
    ['calls'], // signed HTTP calls, timers, checks of options
    ['problem'], // errors as problem details
    ['protocol'], // messages between a cache and the owner
    ['core'], // the pure rules
  ]),
  {
    // Architecture invariant: the code that serves requests never asks which mode the cache has.
    files: ['src/{serving,interceptor}/**/*.ts'],
    ignores: ['src/serving/parse-cache-options.ts', '**/*.spec.ts'],
    rules: {
      'no-restricted-properties': [
        'error',
        ...['database', 'instances', 'subscription'].map((property) => ({ property, message: 'Use CacheMode.' })),
      ],
    },
  },
  {
    // Architecture invariant: the package works without @quorumkit/leader, which only `@quorumkit/cache/leader` loads,
    // and without pg, which only `@quorumkit/cache/postgres` loads.
    files: ['src/**/*.ts'],
    ignores: ['src/leader/**', '**/*.spec.ts'],
    rules: {
      '@typescript-eslint/no-restricted-imports': [
        'error',
        { patterns: ['@quorumkit/leader', '**/leader/*', '**/postgres/*'] },
      ],
    },
  },
];
