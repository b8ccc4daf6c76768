import type { Scheduler } from '../calls/scheduler.js';
import type { CacheKey } from '../core/cache-key.js';
import type { InstanceGroup, PeerConnection } from './instance-group.js';
import type { Peer } from './messages.js';

/** Well below a lease, so that a change waits no longer for a paused peer than the leader would. */
const answerMsMax = 500;

interface Link {
  readonly session: string;
  readonly connection: PeerConnection;
}

/**
 * Holders of leases that this instance invalidates at itself, which takes one round trip instead of two. Nothing rests on
 * the list being right: the leader invalidates at every holder that a call does not name.
 */
export class Peers {
  private readonly links = new Map<string, Link>();
  /** Links over which the right process has answered. */
  private proven: readonly Link[] = [];

  constructor(
    private readonly group: Pick<InstanceGroup, 'connect'>,
    private readonly scheduler: Scheduler,
  ) {}

  /** Whom `tell` would call now. */
  get sessions(): readonly string[] {
    return this.proven.map(({ session }) => session);
  }

  /** Keeps a connection to each of these, and to no others. */
  follow(peers: readonly Peer[]): void {
    for (const link of this.links.values())
      if (!peers.some(({ session }) => session === link.session)) this.close(link);
    for (const peer of peers) if (!this.links.has(peer.session)) void this.open(peer);
  }

  /** True: all have dropped the keys, and hold them off for `ms`. A peer that fails is left out from then on. */
  tell(keys: readonly CacheKey[], ms?: number): Promise<boolean> {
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
      const answered = (link: Link, hasDropped: boolean): void => {
        if (!awaited.delete(link)) return;
        if (!hasDropped) {
          this.close(link);
          resolve(false);
        }
        if (awaited.size > 0) return;
        cancel();
        resolve(true);
      };
      const cancel = this.scheduler.after(answerMsMax, () => awaited.forEach((link) => answered(link, false)));
      for (const link of links)
        link.connection.call({ kind: 'drop', session: link.session, keys, ms }, (isDone) => answered(link, isDone));
    });
  }

  private close(link: Link): void {
    if (this.links.get(link.session) !== link) return;
    this.links.delete(link.session);
    this.proven = this.proven.filter((other) => other !== link);
    link.connection.close();
  }
}
