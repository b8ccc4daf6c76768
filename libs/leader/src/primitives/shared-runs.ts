/**
 * Returns a function that runs `work`, but never twice at a time. The calls during a run share the next one, so each
 * result is from a run that began after the call.
 */
export function sharedRuns<Result>(work: () => Promise<Result>): () => Promise<Result> {
  let running: Promise<unknown> = Promise.resolve();
  let next: Promise<Result> | undefined;
  return () =>
    (next ??= running.then(() => {
      const result = work();
      [running, next] = [Promise.allSettled([result]), undefined];
      return result;
    }));
}
