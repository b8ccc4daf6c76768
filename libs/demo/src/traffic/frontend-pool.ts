import { setTimeout as sleep } from 'node:timers/promises';
import { publicRoutes, StoreClient, UndiciTransport } from '@toystore/contracts';

const probeEveryMs = 250;
/** A frontend that does not respond to a liveness probe within this time is avoided until it responds again. */
const probeDeadlineMs = 1_000;

interface Frontend {
  readonly transport: UndiciTransport;
  readonly client: StoreClient;
  isResponding: boolean;
  /** Aborts the requests that are now in flight at this frontend. */
  inFlight: AbortController;
}

/** Spreads requests over the frontends that respond, as a load balancer with health checks does. */
export class FrontendPool {
  private readonly frontends: readonly Frontend[];
  private readonly signal: AbortSignal;
  private readonly probing: Promise<unknown>;
  private isOpen = true;

  /** @param options the most requests that the caller has in flight, and a signal that aborts all of them */
  constructor(urls: readonly string[], { inFlightMax, signal }: { inFlightMax: number; signal: AbortSignal }) {
    this.signal = signal;
    this.frontends = urls.map((baseUrl) => {
      // The probe has a connection of its own, so that it never waits behind requests.
      const transport = new UndiciTransport({ baseUrl, receiver: 'store', connections: inFlightMax + 1 });
      const client = new StoreClient(transport, { sessionId: 'lab-shoppers' });
      return { transport, client, isResponding: true, inFlight: new AbortController() };
    });
    this.probing = Promise.all(urls.length > 1 ? this.frontends.map((frontend) => this.watch(frontend)) : []);
  }

  /**
   * Sends an idempotent request to a random frontend, and to the others in turn while it receives no response. Resolves
   * to undefined if none responds, which is expected while processes are killed.
   */
  async send<T>(request: (client: StoreClient, signal: AbortSignal) => Promise<T>): Promise<T | undefined> {
    const untried = new Set(this.frontends);
    while (untried.size > 0 && !this.signal.aborted) {
      const responding = [...untried].filter(({ isResponding }) => isResponding);
      const candidates = responding.length > 0 ? responding : [...untried];
      const frontend = candidates[Math.floor(Math.random() * candidates.length)] as Frontend;
      const signal = AbortSignal.any([this.signal, frontend.inFlight.signal]);
      const response = await request(frontend.client, signal).catch(ignoreFailure);
      if (response !== undefined) return response;
      // An aborted request has not failed, and its frontend may be the only one to respond later.
      if (!signal.aborted) untried.delete(frontend);
    }
    return undefined;
  }

  async close(): Promise<void> {
    this.isOpen = false;
    await Promise.all([this.probing, ...this.frontends.map(({ transport }) => transport.close())]);
  }

  private async watch(frontend: Frontend): Promise<void> {
    while (this.isOpen) {
      const probe = { method: 'GET', path: publicRoutes.live, deadlineMs: probeDeadlineMs } as const;
      frontend.isResponding = (await frontend.transport.request(probe).catch(ignoreFailure)) !== undefined;
      // A paused frontend keeps its connections open, so its requests would wait until their deadline.
      if (!frontend.isResponding && this.frontends.some(({ isResponding }) => isResponding)) {
        frontend.inFlight.abort();
        frontend.inFlight = new AbortController();
      }
      await sleep(probeEveryMs);
    }
  }
}

function ignoreFailure(error: unknown): undefined {
  if (error instanceof Error) return undefined;
  throw error;
}
