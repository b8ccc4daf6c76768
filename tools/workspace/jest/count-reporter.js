const { mkdirSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { describeSkips, unmetRequirement } = require('./platforms.js');

/**
 * Prints why tests were skipped. Also writes the counts of each project, target and version of Node.js to `test-results`,
 * where `npm test` and `.ci/run` add them up.
 */
module.exports = class TestCountReporter {
  onRunComplete(contexts, results) {
    const unmetRequirements = results.testResults
      .flatMap(({ testResults }) => testResults)
      .filter(({ status }) => status === 'pending')
      .flatMap(({ fullName }) => unmetRequirement(fullName) ?? []);
    process.stderr.write(describeSkips(unmetRequirements));

    for (const { config } of contexts) {
      const folder = join(config.rootDir, 'test-results');
      mkdirSync(folder, { recursive: true });
      const counts = {
        passed: results.numPassedTests,
        failed: results.numFailedTests + results.numRuntimeErrorTestSuites,
        skipped: results.numPendingTests + results.numTodoTests,
        unmetRequirements,
      };
      const target = process.env.NX_TASK_TARGET_TARGET ?? 'jest';
      const [major] = process.versions.node.split('.');
      writeFileSync(join(folder, `counts-${target}-${major}.json`), `${JSON.stringify(counts)}\n`);
    }
  }
};
