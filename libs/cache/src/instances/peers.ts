import type { Scheduler } from '../calls/scheduler.js';
import type { CacheKey } from '../core/cache-key.js';
import type { InstanceGroup, PeerConnection } from './instance-group.js';
import type { Peer } from './messages.js';

/**
 * The timeout of an invalidation sent directly to another instance. It is well below the lease duration, so a frozen
 * instance delays a write no longer than it would if the leader relayed the invalidation.
 */
const responseMsMax = 500;

interface Link {
  readonly session: string;
  readonly connection: PeerConnection;
}

/**
 * The other cache instances to which this one sends invalidations directly, which takes one round trip instead of two
 * through the leader. Correctness does not depend on this list being accurate, because the leader notifies every lease
 * holder that the writer does not report as a direct recipient.
 */
export class Peers {
  private readonly links = new Map<string, Link>();
  /** The connections on which the expected peer process has responded. */
  private proven: readonly Link[] = [];

  constructor(
    private readonly group: Pick<InstanceGroup, 'connect'>,
    private readonly scheduler: Scheduler,
  ) {}

  /** The session IDs of the peer instances that `invalidate` would currently notify. */
  get sessions(): readonly string[] {
    return this.proven.map(({ session }) => session);
  }

  /** Opens a connection to each of the given peers, and closes all other connections. */
  follow(peers: readonly Peer[]): void {
    for (const link of this.links.values())
      if (!peers.some(({ session }) => session === link.session)) this.close(link);
    for (const peer of peers) if (!this.links.has(peer.session)) void this.open(peer);
  }

  /**
   * Sends an invalidation to all peers. Resolves with true if all of them have removed the keys and, if `ms` is given,
   * suspended caching of them for that long. A peer that fails is disconnected, and is skipped until it responds on a
   * new connection.
   */
  invalidate(keys: readonly CacheKey[], ms?: number): Promise<boolean> {
    return this.call(this.proven, keys, ms);
  }

  private async open({ session, url }: Peer): Promise<void> {
    const connection = this.group.connect?.(url);
    if (connection === undefined) return;
    const link = { session, connection };
    this.links.set(session, link);
    if ((await this.call([link], [])) && this.links.get(session) === link) this.proven = [...this.proven, link];
  }

  private call(links: readonly Link[], keys: readonly CacheKey[], ms?: number): Promise<boolean> {
    if (links.length === 0) return Promise.resolve(true);
    return new Promise((resolve) => {
      const awaited = new Set(links);
      const onResponse = (link: Link, hasDropped: boolean): void => {
        if (!awaited.delete(link)) return;
        if (!hasDropped) {
          this.close(link);
          resolve(false);
        }
        if (awaited.size > 0) return;
        cancel();
        resolve(true);
      };
      const cancel = this.scheduler.after(responseMsMax, () => awaited.forEach((link) => onResponse(link, false)));
      for (const link of links)
        link.connection.call({ kind: 'drop', session: link.session, keys, ms }, (isDone) => onResponse(link, isDone));
    });
  }

  private close(link: Link): void {
    if (this.links.get(link.session) !== link) return;
    this.links.delete(link.session);
    this.proven = this.proven.filter((other) => other !== link);
    link.connection.close();
  }
}
