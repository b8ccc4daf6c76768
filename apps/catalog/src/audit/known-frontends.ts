import { Injectable } from '@nestjs/common';
import { type KnownFrontend, knownFrontendsMax } from '@toystore/contracts';
import { CatalogEpoch } from '@toystore/domain/catalog';

/** How long a frontend stays listed after its last heartbeat, in ms. A replaced pod never returns under its name. */
const rememberedMs = 60 * 60 * 1000;

/**
 * Remembers the frontends that have subscribed to this catalog and have not unsubscribed. No setting lists them. Unlike
 * the `CachePublisher`, this class also remembers those whose lease has expired, so that a dead frontend can be shown.
 * `observeSubscriptions` reports the events to it.
 */
@Injectable()
export class KnownFrontends {
  /** The frontends by id, with the least recently subscribed first. */
  private readonly frontends = new Map<string, { readonly url: string; seenAt: number }>();
  /** The epoch in which the listed frontends subscribed. */
  private listedEpoch: number | undefined;

  constructor(private readonly epoch: CatalogEpoch) {}

  list(): KnownFrontend[] {
    this.forgetEarlierEpoch();
    const oldest = performance.now() - rememberedMs;
    return [...this.frontends].filter(([, { seenAt }]) => seenAt >= oldest).map(([id, { url }]) => ({ id, url }));
  }

  /** Replaces any frontend with the same id or URL. If the list is full, the oldest subscription is forgotten. */
  subscribed({ id, url }: KnownFrontend): void {
    this.forgetEarlierEpoch();
    for (const [other, known] of this.frontends) if (other === id || known.url === url) this.frontends.delete(other);
    const [oldest] = this.frontends.keys();
    if (oldest !== undefined && this.frontends.size >= knownFrontendsMax) this.frontends.delete(oldest);
    this.frontends.set(id, { url, seenAt: performance.now() });
  }

  renewed(id: string): void {
    this.forgetEarlierEpoch();
    const known = this.frontends.get(id);
    if (known !== undefined) known.seenAt = performance.now();
  }

  unsubscribed(id: string): void {
    this.forgetEarlierEpoch();
    this.frontends.delete(id);
  }

  /** Frontends may have unsubscribed at another leader since this catalog last led. The others subscribe again. */
  private forgetEarlierEpoch(): void {
    const { current } = this.epoch;
    if (current === undefined || current === this.listedEpoch) return;
    this.listedEpoch = current;
    this.frontends.clear();
  }
}
