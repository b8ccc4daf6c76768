const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');
const { skipUnsupported } = require('./platforms.js');

// In a `vm` context every read of a global calls an interceptor in C++, which V8 cannot optimize: `Math.imul` in a loop is
// many times slower than outside Jest. A top-level constant of the same name is found first, and is read directly. It
// would hide a replacement on `globalThis`, so the list has nothing that tests fake, such as `Date` or the timers.
const builtIns = `
  Array ArrayBuffer BigInt Boolean Buffer DataView Error Float64Array Function Int32Array JSON Map Math Number Object
  Promise Reflect RegExp Set String Symbol Uint8Array Uint16Array Uint32Array WeakMap WeakSet`;
const bindBuiltIns = new vm.Script(`const { ${builtIns.trim().split(/\s+/)} } = globalThis;`);

/** Jest's Node environment, with fast built-ins, and without the tests that this platform cannot run. */
module.exports = class extends TestEnvironment {
  async setup() {
    await super.setup();
    bindBuiltIns.runInContext(this.getVmContext());
  }

  handleTestEvent(event, state) {
    if (event.name === 'run_start') skipUnsupported(state.rootDescribeBlock);
  }
};
