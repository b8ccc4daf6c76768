/** The installations that the test file has declared, in the order in which its tests need them. */
const declared: (() => Promise<void>)[] = [];
const started: Promise<void>[] = [];

/**
 * Declares an installation into a folder of its own, and returns a function that waits for it. That function then starts
 * the next installation in the background, so that it runs while the tests wait for their processes.
 */
export function installAhead(install: () => Promise<void>): () => Promise<void> {
  let installation: Promise<void> | undefined;
  const start = (): Promise<void> => {
    installation ??= install();
    // A failure is reported to the tests that wait for this installation.
    started.push(installation.catch(() => undefined));
    return installation;
  };
  const next = declared.push(start);
  return async () => {
    await start();
    void declared[next]?.();
  };
}

/** Resolves when no installation runs, so that their folders can be removed. */
export async function installationsEnded(): Promise<void> {
  await Promise.all(started);
}
