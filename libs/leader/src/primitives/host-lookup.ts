import dns, { type LookupAddress, type LookupOptions } from 'node:dns';
import type { LookupFunction } from 'node:net';

/** A connection waits this long for the resolver before it uses the host's last known addresses. */
const lateMs = 50;
const hostsMax = 256;

type Outcome = { readonly addresses: readonly LookupAddress[] } | { readonly error: NodeJS.ErrnoException };

/** Resolves one name, with at most one lookup in flight. */
class HostResolver {
  private known: Outcome | undefined;
  private current: Promise<Outcome> | undefined;

  constructor(
    private readonly hostname: string,
    private readonly options: LookupOptions,
  ) {}

  resolve(): Promise<Outcome> {
    return (this.current ??= new Promise((resolve) => {
      const { known } = this;
      const timer = known && setTimeout(() => resolve(known), lateMs);
      dns.lookup(this.hostname, { ...this.options, all: true }, (error, addresses) => {
        clearTimeout(timer);
        // Only a resolver that could not be reached leaves the known addresses in place.
        if (error?.code !== 'EAI_AGAIN') this.known = error ? undefined : { addresses };
        resolve(this.known ?? { error: error as NodeJS.ErrnoException });
        queueMicrotask(() => (this.current = undefined));
      });
    }));
  }
}

const resolvers = new Map<string, HostResolver>();

/**
 * The `lookup` option for connections between members. A silent name server delays each lookup by seconds, which is
 * longer than a connection attempt lasts, and abandoned lookups would fill Node's thread pool. Connections therefore
 * share one lookup, and its result serves later attempts while the resolver is late. An outdated address is safe,
 * because each call names its receiver. A response from another process closes the connection, and the next one starts
 * another lookup.
 */
export const lookUpHost: LookupFunction = (hostname, { all, ...options }, callback) => {
  const key = `${hostname} ${options.family ?? 0} ${options.hints ?? 0}`;
  const resolver = resolvers.get(key) ?? new HostResolver(hostname, options);
  // Reinsert the resolver, so that the map's first entry is the least recently used.
  resolvers.delete(key);
  resolvers.set(key, resolver);
  if (resolvers.size > hostsMax) resolvers.delete(resolvers.keys().next().value as string);
  void resolver.resolve().then((outcome) => {
    if ('error' in outcome) callback(outcome.error, []);
    else if (all === true) callback(null, [...outcome.addresses]);
    else callback(null, outcome.addresses[0]?.address ?? '', outcome.addresses[0]?.family);
  });
};
