// Loaded with `node --import` into every process that the `lab` supervisor starts. When the supervisor dies, even by
// SIGKILL, the IPC channel closes and the process exits instead of running on unsupervised. On Windows, the channel
// also carries the supervisor's shutdown requests (see send-signal.ts).
import { constants } from 'node:os';
import { setTimeout } from 'node:timers';
import { isMainThread } from 'node:worker_threads';

const graceMs = 5_000;

/** Runs the handlers of a signal. `process.kill` would bypass them on Windows, so it is used only if there are none. */
function raise(signal) {
  if (!process.emit(signal, signal, constants.signals[signal])) process.kill(process.pid, signal);
}

function endWithTheLab() {
  setTimeout(() => process.exit(1), graceMs).unref();
  raise('SIGTERM');
}

// Worker threads inherit `--import`, but have no IPC channel to the parent process.
if (isMainThread) {
  if (process.connected) {
    process.on('disconnect', endWithTheLab);
    process.on('message', (message) => {
      if (message?.labSignal !== undefined) raise(message.labSignal);
    });
    // Unreference the IPC channel, because its listeners would otherwise keep an idle process from exiting.
    process.channel.unref();
  } else {
    endWithTheLab();
  }
}
