import { CatalogClient, OrderClient, UndiciTransport, type CallSigner, type HttpTransport } from '@toystore/contracts';
import { HmacAuthenticator } from '@toystore/service';
import type { ServiceSpec } from '../topology/store-topology.js';

export type Listener = 'public' | 'internal';

/** Opens the connections to one listener of a process. */
export type TransportFactory = (spec: ServiceSpec, listener: Listener) => HttpTransport;

/** The limit is this high because a whole state export arrives in one response. */
const responseBytesMax = 4 * 1024 ** 3;

/**
 * Creates transports with keep-alive connections. Calls to internal listeners are signed, and calls to a frontend's
 * public port are not.
 */
export function signedTransports(secret: string): TransportFactory {
  const lab = new HmacAuthenticator({ self: 'lab', secret });
  const sign: CallSigner = (call) => lab.sign(call);
  return (spec, listener) =>
    new UndiciTransport({
      baseUrl: listener === 'public' ? spec.url : spec.internalUrl,
      connections: 2,
      answerBytesMax: responseBytesMax,
      receiver: spec.nodeId,
      ...(listener === 'internal' && { sign }),
    });
}

/** One process with the HTTP clients that call it. */
export interface ServicePeer {
  readonly spec: ServiceSpec;
  /** The HTTP client for the process's main URL, `spec.url`. */
  readonly transport: HttpTransport;
  /** The client for signed service-to-service calls. Only a frontend serves them on a separate port. */
  readonly internal: HttpTransport;
  readonly orders: OrderClient;
  readonly catalog: CatalogClient;
}

/** The connections to every process of the store, by name. */
export class ServicePeers {
  private readonly peers: ReadonlyMap<string, ServicePeer>;

  constructor(specs: readonly ServiceSpec[], open: TransportFactory) {
    this.peers = new Map(
      specs.map((spec) => {
        const internal = open(spec, 'internal');
        const transport = spec.kind === 'frontend' ? open(spec, 'public') : internal;
        return [
          spec.name,
          { spec, transport, internal, orders: new OrderClient(transport), catalog: new CatalogClient(transport) },
        ];
      }),
    );
  }

  peer(name: string): ServicePeer {
    const peer = this.peers.get(name);
    if (peer === undefined) throw new TypeError(`No connections were opened for '${name}'.`);
    return peer;
  }

  async close(): Promise<void> {
    const transports = new Set([...this.peers.values()].flatMap(({ transport, internal }) => [transport, internal]));
    await Promise.all([...transports].map((transport) => transport.close()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
