// Lets `npx jest FILE` and editors run any test from the root of the workspace.
const { maxWorkers } = require('./jest.preset.js');

// Jest ignores the timeouts of `projects`, so this is the longest of them.
const testTimeout = 3_600_000;

module.exports = { projects: ['<rootDir>/{apps,libs,tools}/*/jest.config.js'], maxWorkers, testTimeout };
