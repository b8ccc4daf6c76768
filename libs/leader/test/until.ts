import { setTimeout as sleep } from 'node:timers/promises';

type Probed<T> = T | undefined | false;

/** Polls `probe` in real time, and returns its first result that is neither `undefined` nor `false`. */
export async function until<T>(
  what: string,
  probe: () => Probed<T> | Promise<Probed<T>>,
  limitMs = 30_000,
): Promise<T> {
  const deadline = performance.now() + limitMs;
  for (;;) {
    const found = await probe();
    if (found !== undefined && found !== false) return found;
    if (performance.now() > deadline) throw new Error(`waited ${limitMs} ms for ${what}`);
    await sleep(2);
  }
}
