// Before Node.js 24, every promise copies the value of each `AsyncLocalStorage` that has been used and not disabled. Jest
// leaves one behind for each test file, so each file of a process would run more slowly than the one before.
const { AsyncLocalStorage } = require('node:async_hooks');

const usedStorages = new Set();

// Node.js has no public list of the storages. The private method exists in exactly the versions that have this cost.
const enable = AsyncLocalStorage.prototype._enable;
if (enable !== undefined) {
  AsyncLocalStorage.prototype._enable = function () {
    usedStorages.add(this);
    enable.call(this);
  };
}

/** Disables the storages that were used since the last call. A storage enables itself when it is used again. */
function disableUsedStorages() {
  for (const storage of usedStorages) storage.disable();
  usedStorages.clear();
}

module.exports = { disableUsedStorages };
