import { Worker } from 'node:worker_threads';
import { Injectable } from '@nestjs/common';
import { ProblemError } from '@toystore/service';
import { type ParsedList, parseToys } from '@toystore/toy-list';

export type ParseOptions = NonNullable<Parameters<typeof parseToys>[1]>;

/** This relative path is valid from `src`, from `dist` and in the bundle, which preserves `import.meta`. */
const workerUrl = new URL('../../dist/toys/toy-list-worker.js', import.meta.url);

/** Parsing a list of this size takes milliseconds, which is far less than a worker needs to load its modules. */
const mainThreadBytesMax = 2 * 1024;
/** Includes the wait for earlier lists. The limit ends before the lab stops waiting for the response. */
const parseMsMax = 45_000;
const listsPendingMax = 8;

/**
 * Parses toy lists in a worker thread. A long list takes seconds, and a leader that sends no heartbeat for half a
 * second is deposed. Only one worker runs at a time, which limits the memory and the cores that imports use.
 */
@Injectable()
export class ToyListParser {
  private pendingCount = 0;
  /** The end of the queue: it resolves when the list that was queued last has been parsed, or has failed. */
  private lastParse: Promise<unknown> = Promise.resolve();

  /**
   * A list that exceeds the time limit or the worker's heap is reported as invalid.
   *
   * @throws ProblemError 503 if too many lists are waiting
   */
  async parse(list: Uint8Array, options: ParseOptions): Promise<ParsedList> {
    if (list.length <= mainThreadBytesMax) return parseToys(list, options);
    if (this.pendingCount >= listsPendingMax) {
      const detail = `The catalog is already reading ${listsPendingMax} toy lists. Nothing was changed; retry later.`;
      throw new ProblemError('unavailable', detail, { retryAfterMs: 1_000 });
    }
    const deadline = performance.now() + parseMsMax;
    const parsed = this.lastParse.then(() => parseInWorker(list, options, deadline));
    this.lastParse = Promise.allSettled([parsed]).then(() => (this.pendingCount -= 1));
    this.pendingCount += 1;
    return parsed;
  }
}

/** Settles when the worker has ended, so that its memory is free before the next one starts. */
function parseInWorker(list: Uint8Array, options: ParseOptions, deadline: number): Promise<ParsedList> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(workerUrl, { workerData: [list, options] });
    let result: ParsedList | undefined;
    let failure: unknown;
    const timer = setTimeout(() => {
      result ??= tooCostly(`was not read within ${parseMsMax / 1_000} s`);
      void worker.terminate();
    }, deadline - performance.now());
    worker.once('message', (parsed: ParsedList) => {
      result ??= parsed;
      // A preloaded module, such as a tracing agent, could keep the thread alive.
      void worker.terminate();
    });
    worker.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ERR_WORKER_OUT_OF_MEMORY') result ??= tooCostly('needs more memory than the catalog may use');
      failure = error;
    });
    worker.once('exit', () => {
      clearTimeout(timer);
      if (result !== undefined) resolve(result);
      else reject(new Error('The thread that parses the toy list failed. Nothing was changed.', { cause: failure }));
    });
  });
}

function tooCostly(why: string): ParsedList {
  const wanted = 'smaller: delete its empty rows and unused columns, or import it in parts';
  return { kind: 'invalid', problems: [{ where: `the list ${why}`, wanted }] };
}
