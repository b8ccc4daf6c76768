import { Relay } from '@toystore/harness';

import type { TestBed } from './test-bed.js';

/** A TCP relay to the test database that can delay one response. */
export interface HoldingProxy {
  readonly url: string;
  /**
   * Resolves when the server has responded to the next query that contains the text. The response is held back until
   * the caller invokes the returned function.
   */
  holdResponseTo(text: string): Promise<() => void>;
}

export async function startHoldingProxy(bed: TestBed, target = bed.url): Promise<HoldingProxy> {
  let awaited: { readonly text: string; readonly hold: (release: () => void) => void } | undefined;
  const relay = await Relay.to(Number(new URL(target).port), {
    onConnection: ({ caller, target: server }) =>
      caller.on('data', (query) => {
        if (awaited === undefined || !query.includes(awaited.text)) return;
        const { hold } = awaited;
        awaited = undefined;
        caller.cork();
        server.once('data', () => hold(() => caller.uncork()));
      }),
  });
  bed.onClose(() => relay.close());
  return {
    url: bed.urlOf('app', { url: `postgres://127.0.0.1:${relay.port}` }),
    holdResponseTo: (text) => new Promise((hold) => (awaited = { text, hold })),
  };
}
