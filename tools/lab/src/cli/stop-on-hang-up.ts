import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Interrupts } from '@toystore/service/interrupts';
import { onHangUp } from '@toystore/service';
import { messageOf } from '../lab-error.js';
import type { LocalStore } from '../store/local-store.js';

/**
 * Handles SIGHUP: stops the toy store's processes gracefully when the terminal is closed, but leaves them running under
 * `nohup`. The `store` callback returns undefined until the processes have been started.
 */
export function stopOnHangUp(
  interrupts: Interrupts,
  store: () => LocalStore | undefined,
  log: (line: string) => void,
): void {
  onHangUp((hangUp) => {
    if (hangUp === 'detached') return log('SIGHUP was ignored because the lab has no terminal.');
    if (interrupts.signal.aborted) return;
    interrupts.hangUp();
    const reason = 'SIGHUP: the terminal was closed. Stopping the store.';
    log(reason);
    const running = store();
    if (running === undefined) return;
    try {
      // Also write the reason to lab.log, because the terminal that `log` writes to is usually closed by now.
      appendFileSync(join(running.dataDir, 'lab.log'), `${new Date().toISOString()} ${reason}\n`);
    } catch (error) {
      log(`lab.log cannot be written: ${messageOf(error)}`);
    }
    void running.stop();
  });
}
