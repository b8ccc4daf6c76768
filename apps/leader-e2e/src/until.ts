import { setTimeout as sleep } from 'node:timers/promises';

type Probed<Found> = Found | undefined | false;

/** Polls `probe` for up to 45 s, and returns its first result that is neither `undefined` nor `false`. */
export async function until<Found>(what: string, probe: () => Probed<Found> | Promise<Probed<Found>>): Promise<Found> {
  for (const deadline = performance.now() + 45_000; performance.now() < deadline; await sleep(10)) {
    const found = await probe();
    if (found !== undefined && found !== false) return found;
  }
  throw new Error(`Timed out waiting until ${what}.`);
}
