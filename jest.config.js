// Lets `npx jest FILE` and editors run any test from the root of the workspace.
const { maxWorkers, testTimeout } = require('./jest.preset.js');

module.exports = { projects: ['<rootDir>/{apps,libs,tools}/*/jest.config.js'], maxWorkers, testTimeout };
