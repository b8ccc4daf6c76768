require('./tools/workspace/jest/enable-modules.js');
const { readFileSync } = require('node:fs');
const { join } = require('node:path');

const swc = JSON.parse(readFileSync(join(__dirname, '.swcrc'), 'utf8'));
delete swc.$schema;

/** @type {import('jest').Config} */
module.exports = {
  testEnvironment: join(__dirname, 'tools/workspace/jest/environment.js'),
  setupFilesAfterEnv: [
    join(__dirname, 'tools/workspace/jest/seed-properties.mjs'),
    ...(process.env.PROXY_PROVIDERS ? [join(__dirname, 'tools/workspace/jest/proxy-providers.mjs')] : []),
  ],
  testMatch: ['**/src/**/*.spec.ts', '**/src/**/*.e2e-spec.ts'],
  moduleFileExtensions: ['ts', 'js', 'mjs', 'json'],
  extensionsToTreatAsEsm: ['.ts'],
  testEnvironmentOptions: { customExportConditions: ['@quorumkit/source', 'node', 'node-addons'] },
  moduleNameMapper: { '^(\\.{1,2}/.*)\\.js$': '$1' },
  // A debugger finds only a source map that is inside the code.
  transform: { '^.+\\.ts$': ['@swc/jest', { ...swc, sourceMaps: 'inline' }] },
  // Tests wait for conditions. The timeout is long, so that a machine that stalls for seconds does not fail them.
  testTimeout: 60_000,
  // Tests of sockets and timers mostly wait, so no core is reserved for Jest itself.
  maxWorkers: '100%',
  reporters: ['default', join(__dirname, 'tools/workspace/jest/count-reporter.js')],
  coverageReporters: ['text-summary', 'lcov'],
};
