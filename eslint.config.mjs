import js from '@eslint/js';
import nx from '@nx/eslint-plugin';
import tseslint from 'typescript-eslint';

/**
 * The allowed dependencies between projects, by Nx tag. There is no catch-all: a project without tags may import no
 * library at all.
 */
const boundaries = [
  {
    sourceTag: 'layer:pure',
    onlyDependOnLibsWithTags: [],
    allowedExternalImports: ['@jest/globals', 'fast-check'],
  },
  { sourceTag: 'scope:quorumkit', onlyDependOnLibsWithTags: ['scope:quorumkit'] },
  { sourceTag: 'layer:nest', onlyDependOnLibsWithTags: ['layer:pure', 'layer:nest'] },
  { sourceTag: 'layer:contracts', onlyDependOnLibsWithTags: [] },
  { sourceTag: 'layer:harness', onlyDependOnLibsWithTags: [] },
  { sourceTag: 'layer:report', onlyDependOnLibsWithTags: [] },
  { sourceTag: 'layer:service', onlyDependOnLibsWithTags: ['layer:contracts'] },
  { sourceTag: 'layer:toy-list', onlyDependOnLibsWithTags: ['layer:contracts'] },
  { sourceTag: 'layer:domain', onlyDependOnLibsWithTags: ['layer:contracts', 'layer:nest'] },
  {
    sourceTag: 'layer:cluster',
    onlyDependOnLibsWithTags: ['layer:contracts', 'layer:nest', 'layer:service', 'layer:domain'],
  },
  { sourceTag: 'layer:app', onlyDependOnLibsWithTags: ['type:lib'] },
  { sourceTag: 'layer:client', onlyDependOnLibsWithTags: ['layer:contracts', 'layer:report', 'layer:service'] },
  { sourceTag: 'type:lib', onlyDependOnLibsWithTags: ['type:lib'] },
  { sourceTag: 'type:app', onlyDependOnLibsWithTags: ['type:lib'] },
  { sourceTag: 'type:tool', onlyDependOnLibsWithTags: ['type:lib', 'type:tool'] },
  { sourceTag: 'type:e2e', onlyDependOnLibsWithTags: ['type:lib', 'type:tool'] },
  { sourceTag: 'scope:toystore', onlyDependOnLibsWithTags: ['scope:toystore', 'scope:quorumkit'] },
];

const boundaryOptions = {
  enforceBuildableLibDependency: true,
  banTransitiveDependencies: false,
  // These packages may be imported both statically and dynamically, because the entry points for database servers, the
  // demo and the parser's worker are loaded on demand.
  checkDynamicDependenciesExceptions: ['@quorumkit/leader', '@toystore/demo', '@toystore/toy-list'],
  depConstraints: boundaries,
};

const noAmbient = [
  'Date',
  'Promise',
  'globalThis',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
  'fetch',
  'process',
  'performance',
  'crypto',
  'Buffer',
  'console',
];

const bannedSyntax = [
  { selector: 'ExportDefaultDeclaration', message: 'Use a named export.' },
  { selector: 'TSAsExpression > TSAnyKeyword', message: 'Use a specific type.' },
  { selector: 'SpreadElement > ObjectExpression', message: 'Write the properties without a spread.' },
  {
    selector: 'ExpressionStatement > CallExpression[callee.object.name="fc"][callee.property.name="assert"]',
    message: 'Await the property, or its test cannot fail.',
  },
];

export default tseslint.config(
  {
    ignores: [
      '**/dist/**',
      '**/bundle/**',
      '**/node_modules/**',
      '**/test-results/**',
      '**/coverage/**',
      '**/eslint.config.mjs',
      '.nx/**',
      'data/**',
    ],
  },
  js.configs.recommended,
  ...tseslint.configs.recommended,
  {
    plugins: { '@nx': nx },
    rules: {
      '@nx/enforce-module-boundaries': ['error', boundaryOptions],
      '@typescript-eslint/no-explicit-any': 'error',
      '@typescript-eslint/consistent-type-imports': 'off',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      'no-empty': ['error', { allowEmptyCatch: false }],
      'max-lines': ['error', { max: 400, skipBlankLines: true, skipComments: true }],
      'no-restricted-syntax': ['error', ...bannedSyntax],
      'no-restricted-imports': [
        'error',
        {
          name: 'undici',
          message:
            'Bun has an imitation of it that keeps no connections: import undici/index.js, or in a library its own undici.js.',
        },
      ],
    },
  },
  {
    files: ['**/*.spec.ts', '**/*.e2e-spec.ts'],
    rules: { 'max-lines': 'off' },
  },
  {
    // The tests of every project may use the harness. The source of a library or a service may not.
    files: ['**/*.spec.ts', '**/test/**/*.ts', '**/testing/**/*.ts'],
    rules: { '@nx/enforce-module-boundaries': ['error', { ...boundaryOptions, allow: ['@toystore/harness'] }] },
  },
  {
    files: ['**/*.js', '**/*.cjs', '**/*.mjs'],
    languageOptions: {
      globals: {
        module: 'writable',
        require: 'readonly',
        __dirname: 'readonly',
        __filename: 'readonly',
        process: 'readonly',
        console: 'readonly',
      },
    },
    rules: { '@typescript-eslint/no-require-imports': 'off', 'no-restricted-syntax': 'off' },
  },
  {
    // Architecture invariant: a service does not depend on `@toystore/demo`. Only its root module may import the demo,
    // to register it as a listener for the service's events.
    basePath: import.meta.dirname,
    files: ['apps/{catalog,frontend,order}/src/**/*.ts'],
    ignores: ['apps/*/src/app.module.ts', '**/*.spec.ts', '**/testing/**'],
    rules: {
      'no-restricted-syntax': [
        'error',
        ...bannedSyntax,
        {
          selector: 'Literal.source[value=/^@toystore.demo/]',
          message: 'A service must not import the demo. Send a ServiceEvent to its Observer instead.',
        },
      ],
    },
  },
  {
    // Architecture invariant: the services use only the supported API of the published packages.
    basePath: import.meta.dirname,
    files: ['apps/{catalog,frontend,order}/src/**/*.ts'],
    ignores: ['**/*.spec.ts', '**/testing/**'],
    rules: {
      '@typescript-eslint/no-restricted-imports': [
        'error',
        {
          patterns: [
            {
              regex: '^@quorumkit/.*/internal',
              message: 'Use a supported name, or move the code to @toystore/cluster.',
            },
          ],
        },
      ],
    },
  },
  {
    // Architecture invariant: the consensus core and the cache core use no I/O, no clock and no randomness. Without
    // `basePath`, the patterns would be relative to the folder of the project that extends this configuration.
    basePath: import.meta.dirname,
    files: ['libs/raft/src/**/*.ts', 'libs/cache/src/core/**/*.ts'],
    ignores: ['**/*.spec.ts'],
    rules: {
      'no-restricted-globals': ['error', ...noAmbient],
      'no-restricted-properties': [
        'error',
        { object: 'Math', property: 'random', message: 'Randomness enters as a seeded Prng.' },
      ],
      'no-restricted-imports': [
        'error',
        { patterns: [{ regex: '^[^.]', message: 'A core uses no Node.js API and no npm package.' }] },
      ],
      'no-restricted-syntax': [
        'error',
        ...bannedSyntax,
        { selector: ':function[async=true], AwaitExpression, ImportExpression', message: 'A core uses no promise.' },
      ],
    },
  },
);
