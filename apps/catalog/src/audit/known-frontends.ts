import { Injectable } from '@nestjs/common';
import { catalogRoutes, type KnownFrontend, knownFrontendsMax } from '@toystore/contracts';
import { CatalogEpoch } from '@toystore/domain/catalog';
import type { FastifyInstance, FastifyRequest, onResponseHookHandler } from 'fastify';

/** How long a frontend stays listed after its last heartbeat, in ms. A replaced pod never returns under its name. */
const rememberedMs = 60 * 60 * 1000;

/**
 * Remembers the frontends that have subscribed to this catalog and have not unsubscribed. No setting lists them. Unlike
 * the `CachePublisher`, this class also remembers those whose lease has expired, so that a dead frontend can be shown.
 */
@Injectable()
export class KnownFrontends {
  /** The frontends by id, with the least recently subscribed first. */
  private readonly frontends = new Map<string, { readonly url: string; seenAt: number }>();
  private listedEpoch: number | undefined;

  constructor(private readonly epoch: CatalogEpoch) {}

  list(): KnownFrontend[] {
    this.forgetEarlierEpoch();
    const oldest = performance.now() - rememberedMs;
    return [...this.frontends].flatMap(([id, { url, seenAt }]) => (seenAt < oldest ? [] : { id, url }));
  }

  /** Observes the subscription routes. Call it before they are registered. Other routes get no additional hook. */
  observe(fastify: FastifyInstance): void {
    const onResponse: onResponseHookHandler = (request, reply, done) => {
      if (reply.statusCode < 300) this.record(request);
      done();
    };
    fastify.addHook('onRoute', (route) => {
      if (route.url.startsWith(catalogRoutes.subscribers))
        route.onResponse = [route.onResponse ?? [], onResponse].flat();
    });
  }

  private record({ method, params, body }: FastifyRequest): void {
    this.forgetEarlierEpoch();
    if (method === 'POST') {
      const { id, callbackUrl } = body as { readonly id: string; readonly callbackUrl: string };
      this.add({ id, url: callbackUrl });
      return;
    }
    const { id } = params as { readonly id: string };
    const known = this.frontends.get(id);
    if (method === 'DELETE') this.frontends.delete(id);
    else if (known !== undefined) known.seenAt = performance.now();
  }

  private add({ id, url }: KnownFrontend): void {
    for (const [other, known] of this.frontends) if (other === id || known.url === url) this.frontends.delete(other);
    const [oldest] = this.frontends.keys();
    if (oldest !== undefined && this.frontends.size >= knownFrontendsMax) this.frontends.delete(oldest);
    this.frontends.set(id, { url, seenAt: performance.now() });
  }

  /** Frontends may have unsubscribed at another leader since this catalog last led. The others subscribe again. */
  private forgetEarlierEpoch(): void {
    const { current } = this.epoch;
    if (current === undefined || current === this.listedEpoch) return;
    this.listedEpoch = current;
    this.frontends.clear();
  }
}
