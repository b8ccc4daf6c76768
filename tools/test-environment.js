const { AsyncLocalStorage } = require('node:async_hooks');
const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');

const started = new Set();
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function (...args) {
  started.add(this);
  return run.apply(this, args);
};

// Jest compiles every CommonJS module anew for each test file. A script is compiled once and runs in any context; but its
// `import()` would belong to the first test file.
const scripts = new Map();
const { compileFunction } = vm;
vm.compileFunction = (code, parameters, options = {}) => {
  const { filename = '', parsingContext } = options;
  if (parsingContext === undefined || !filename.includes('/node_modules/'))
    return compileFunction(code, parameters, options);
  if (!scripts.has(filename)) {
    const isShareable = !/^#!|\bimport\(/.test(code);
    scripts.set(
      filename,
      isShareable ? new vm.Script(`(function (${parameters}) {\n${code}\n})`, { filename, lineOffset: -1 }) : undefined,
    );
  }
  return scripts.get(filename)?.runInContext(parsingContext) ?? compileFunction(code, parameters, options);
};

/**
 * Jest's own for Node, and it ends the storages of a test file with it. Jest makes one for each file and leaves it on;
 * before Node 24 every promise then pays for all the files that ran before.
 */
module.exports = class extends TestEnvironment {
  async teardown() {
    await super.teardown();
    for (const storage of started) storage.disable();
    started.clear();
  }
};
