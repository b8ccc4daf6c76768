const { join, relative } = require('node:path');
const { default: TestRunner } = require('jest-runner');

/**
 * The test files that run two at a time. A file belongs here only if it waits for conditions, and asserts nothing about
 * failed requests, or about a duration that depends on the machine's load.
 */
const paired = new Set(
  `upgrade earlier-release/group-upgrade earlier-release/jobs-upgrade stored-data stored-jobs engines
  stand-by-catalogs operation order-cost order-history pages public-api unknown-flags starting
  earlier-release/cache-behaviour earlier-release/change-log-upgrade export-command forgotten-separator offline-export
  jest-debugger lost-orders max-cost max-cost-upgrade private-notes stored-triggers shop-settings nightly/cache-behaviour
  nightly/bundles nightly/containers nightly/monitoring nightly/npm-scripts nightly/nx-serve nightly/nx-targets
  nightly/single-faults nightly/store-upgrade nightly/application-upgrade stored-leftovers earlier-release/instances-upgrade`
    .split(/\s+/)
    .map((name) => join('src', `${name}.e2e-spec.ts`)),
);

const isPaired = ({ path, context }) => paired.has(relative(context.config.rootDir, path));

/**
 * Runs the paired files first, and then every other file with the machine to itself. `STORE_TESTS=paired` and
 * `STORE_TESTS=serial` select one of these two sets.
 */
module.exports = class extends TestRunner {
  constructor(globalConfig, context) {
    super({ ...globalConfig, maxWorkers: Math.min(2, globalConfig.maxWorkers) }, context);
  }

  async runTests(tests, watcher, options) {
    const selected = process.env.STORE_TESTS;
    const together = selected === 'serial' ? [] : tests.filter(isPaired);
    const alone = selected === 'paired' ? [] : tests.filter((test) => !isPaired(test));
    await super.runTests(together, watcher, { ...options, serial: options.serial || together.length < 2 });
    await super.runTests(alone, watcher, { ...options, serial: true });
  }
};
