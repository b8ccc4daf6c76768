import { findLesson, listRules } from '../lessons/lessons.js';

interface Watched {
  /** The text of the recording to play. Without one, the player opens the list of rules. */
  readonly recording?: string;
  readonly rule?: string;
  /** Whether to also list the rules that are not in the lecture. */
  readonly all?: boolean;
}

/** Serves the player on loopback until Ctrl-C. In a terminal, it also opens the browser. */
export async function watch({ all = false, ...shown }: Watched): Promise<void> {
  const { servePlayer } = await import('@toystore/demo/server');
  const over = new AbortController();
  const player = await servePlayer({
    ...shown,
    rules: { list: () => Promise.resolve(listRules({ all })), lesson: (name) => findLesson(name, over.signal) },
  });
  const interrupted = new Promise((resolve) => {
    // Remove the simulation command's signal listeners, which would announce a result that has already been printed.
    for (const signal of ['SIGINT', 'SIGTERM']) process.removeAllListeners(signal).on(signal, resolve);
  });
  console.error(`Watch it at ${player.url} (press Ctrl-C to stop).`);
  if (process.stderr.isTTY) await openBrowser(player.url);
  await interrupted;
  over.abort();
  await player.close();
}

async function openBrowser(url: string): Promise<void> {
  const { default: open } = await import('open');
  const failed = (error: unknown): void =>
    console.error(`No browser opened (${String(error)}). Use the address above.`);
  await open(url).then((browser) => browser.on('error', failed), failed);
}
