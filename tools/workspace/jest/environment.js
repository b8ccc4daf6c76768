const { AsyncLocalStorage } = require('node:async_hooks');
const { sep } = require('node:path');
const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');
const { skipUnsupported } = require('./platforms.js');

const started = new Set();
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function (...args) {
  started.add(this);
  return run.apply(this, args);
};

// Jest compiles every CommonJS module again for each test file. A `vm.Script` is compiled once and runs in any context,
// so third-party modules are cached as scripts. Modules with `import()` are excluded, because that call would belong to
// the first test file.
const scripts = new Map();
const { compileFunction } = vm;
vm.compileFunction = (code, parameters, options = {}) => {
  const { filename = '', parsingContext } = options;
  if (parsingContext === undefined || !filename.includes(`${sep}node_modules${sep}`))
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

// In a `vm` context every read of a global calls an interceptor in C++, which V8 cannot optimize: `Math.imul` in a loop is
// many times slower than outside Jest. A top-level constant of the same name is found first, and is read directly. It
// would hide a replacement on `globalThis`, so the list has nothing that tests fake, such as `Date` or the timers.
const builtIns = `
  Array ArrayBuffer BigInt Boolean Buffer DataView Error Float64Array Function Int32Array JSON Map Math Number Object
  Promise Reflect RegExp Set String Symbol Uint8Array Uint16Array Uint32Array WeakMap WeakSet`;
const bindBuiltIns = new vm.Script(`const { ${builtIns.trim().split(/\s+/)} } = globalThis;`);

/**
 * Jest's Node environment, extended to disable every `AsyncLocalStorage` that a test file has used. Jest creates one
 * for each file and never disables it. Before Node.js 24, each of them would slow down every promise of the later
 * files.
 */
module.exports = class extends TestEnvironment {
  async setup() {
    await super.setup();
    bindBuiltIns.runInContext(this.getVmContext());
  }

  handleTestEvent(event, state) {
    if (event.name === 'run_start') skipUnsupported(state.rootDescribeBlock);
  }

  async teardown() {
    await super.teardown();
    for (const storage of started) storage.disable();
    started.clear();
  }
};
