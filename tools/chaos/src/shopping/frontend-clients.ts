import { StoreClient, UndiciTransport } from '@toystore/contracts';
import type { FrontendAddress } from './frontend-address.js';

export interface FrontendClient {
  readonly name: string;
  readonly store: StoreClient;
}

/** One shopper's connections to all frontends. The shopper uses one of them at a time. */
export class FrontendClients {
  private readonly transports: readonly UndiciTransport[];
  private readonly clients: readonly FrontendClient[];
  private at: number;

  /** @param first the frontend that this shopper starts with */
  constructor(
    frontends: readonly FrontendAddress[],
    { first, sessionId }: { readonly first: number; readonly sessionId: string },
  ) {
    this.transports = frontends.map(
      ({ url }) => new UndiciTransport({ baseUrl: url, receiver: 'store', connections: 1 }),
    );
    this.clients = frontends.map(({ name }, offset) => ({
      name,
      store: new StoreClient(this.transports[offset] as UndiciTransport, { sessionId }),
    }));
    this.at = first % frontends.length;
  }

  get own(): FrontendClient {
    return this.clients[this.at] as FrontendClient;
  }

  /** The client of the next frontend, or of the current one if there is only one. */
  get other(): FrontendClient {
    return this.clients[(this.at + 1) % this.clients.length] as FrontendClient;
  }

  /** Switches to the next frontend, because the current one does not respond. */
  moveOn(): void {
    this.at = (this.at + 1) % this.clients.length;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.transports.map((transport) => transport.close()));
  }
}
