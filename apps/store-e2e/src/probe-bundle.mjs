// Starts a service from its bundle, and prints internal state as JSON for a test: whether the bundle and its code cache
// are current, the loaded modules, and a stack trace.
import { createRequire } from 'node:module';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { areInputsUnchanged, loadBundle } from '@toystore/service/launch';

const [, , project] = process.argv;
const { program, script } = loadBundle(project);
let stack;
process.env = {
  ...process.env,
  get LOG_LEVEL() {
    stack ??= new Error('read').stack;
    return 'error';
  },
};
await program.main();
while (!(await isListening(Number(process.env.PORT)))) await sleep(10);

const seen = {
  isCurrent: areInputsUnchanged(project),
  isCodeCacheRejected: script.cachedDataRejected,
  modules: Object.keys(createRequire(import.meta.url).cache),
  stack,
};
process.stdout.write(`${JSON.stringify(seen)}\n`, () => process.exit(0));

function isListening(port) {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => resolve(socket.destroy().destroyed));
    socket.on('error', () => resolve(false));
  });
}
