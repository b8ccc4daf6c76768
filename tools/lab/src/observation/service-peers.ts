import { CatalogClient, OrderClient, UndiciTransport, type CallSigner, type HttpTransport } from '@toystore/contracts';
import { HmacAuthenticator } from '@toystore/service';
import type { ServiceSpec } from '../topology/store-topology.js';

export type Listener = 'public' | 'internal';

/** Opens the connections to one listener of a process. */
export type TransportFactory = (spec: ServiceSpec, listener: Listener) => HttpTransport;

/** A group's exported state arrives in one response, so the limit is the maximum size of a Buffer in Node.js 20. */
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
  /** Calls `spec.url`. */
  readonly transport: HttpTransport;
  /** Calls the listener for signed calls. It differs from `transport` only for a frontend. */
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
}
