import workspace from '../../eslint.config.mjs';
import { layers } from '../../tools/workspace/eslint/layers.mjs';

export default [
  ...workspace,
  layers(import.meta.dirname, [
    ['testing'], // fakes and the simulator
    ['module', 'cache-manager', 'publishing', 'leader', 'postgres'], // what an application imports: to cache, or as the owner of the data
    ['fast-path'], // hits from ready bytes, in front of Nest
    ['interceptor', 'invalidation', 'lease', 'metrics'], // all other requests; the owner's DELETEs; heartbeats
    ['instances'], // leases and changes among equal instances
    ['serving'], // `CoherentCache`: runs loads and holds what they bring
    ['calls'], // signed HTTP calls, timers, checks of options
    ['problem'], // errors as problem details
    ['protocol'], // messages between a cache and the owner
    ['core'], // the pure rules
  ]),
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
