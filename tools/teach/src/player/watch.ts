import { findLesson, listRules } from '../lessons/lessons.js';

interface Watched {
  /** The recorded run to replay, as text. Without one, the page opens the list of protocol rules. */
  readonly recording?: string;
  readonly rule?: string;
  /** Whether the page lists all protocol rules, rather than only those selected for teaching. */
  readonly all?: boolean;
}

/** Serves the web page that replays simulation runs on loopback until Ctrl-C. In a terminal, also opens a browser. */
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
