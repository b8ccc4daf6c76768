import { setTimeout as sleep } from 'node:timers/promises';

export async function until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  for (const deadline = performance.now() + 30_000; !(await condition()); await sleep(5))
    if (performance.now() > deadline) throw new Error(`Timed out waiting until ${what}.`);
}
