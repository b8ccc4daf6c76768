const { randomUUID } = require('node:crypto');
const { mkdirSync, writeFileSync } = require('node:fs');
const { join, relative } = require('node:path');
const { describeSkips, unmetRequirement } = require('./platforms.js');

/**
 * Prints why tests were skipped. Also writes the counts of each project, target and version of Node.js to `test-results`,
 * where `npm test` adds them up, and to the folder `CHECK_RESULTS` of `.ci/run` or `npm run prove`.
 */
module.exports = class TestCountReporter {
  constructor() {
    this.checkResults = process.env.CHECK_RESULTS;
    // A test may start Jest and expect it to fail. Such a run must not be counted.
    delete process.env.CHECK_RESULTS;
  }

  onRunComplete(contexts, results) {
    const unmetRequirements = results.testResults
      .flatMap(({ testResults }) => testResults)
      .filter(({ status }) => status === 'pending')
      .flatMap(({ fullName }) => unmetRequirement(fullName) ?? []);
    process.stderr.write(describeSkips(unmetRequirements));

    const counts = JSON.stringify({
      passed: results.numPassedTests,
      failed: results.numFailedTests + results.numRuntimeErrorTestSuites,
      skipped: results.numPendingTests + results.numTodoTests,
      unmetRequirements,
      files: results.testResults.map(({ testFilePath, perfStats, failureMessage }) => ({
        path: relative(join(__dirname, '../../..'), testFilePath),
        ms: perfStats.runtime,
        failureMessage,
      })),
    });
    if (this.checkResults !== undefined) writeFileSync(join(this.checkResults, `${randomUUID()}.json`), counts);

    for (const { config } of contexts) {
      const folder = join(config.rootDir, 'test-results');
      mkdirSync(folder, { recursive: true });
      const target = process.env.NX_TASK_TARGET_TARGET ?? 'jest';
      const [major] = process.versions.node.split('.');
      writeFileSync(join(folder, `counts-${target}-${major}.json`), `${counts}\n`);
    }
  }
};
