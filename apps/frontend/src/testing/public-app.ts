import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { CoherentCache } from '@quorumkit/cache';
import type { MemberReport } from '@quorumkit/leader';
import { type ListCallOptions, productsPerPage, type StockListResult, type StockResult } from '@toystore/contracts';
import { labPage } from '@toystore/demo/lab-page';
import { createJsonLogger, createServiceApp, type FastPath, type JsonLogger, Readiness } from '@toystore/service';
import { Registry } from 'prom-client';
import { BehaviorSubject } from 'rxjs';
import { ApiDocument } from '../docs/api-document.js';
import type { OrderGroup } from '@toystore/domain/frontend';
import { cacheRefusal } from '../products/cache-refusal.js';
import { compressLists } from '../products/compressed-lists.js';
import { CatalogReader } from '../products/catalog-reader.js';
import { PublicModule } from '../public.module.js';
import { Page, staticFile } from '@toystore/service/pages';
import { ScriptedOrderGroup } from '@toystore/domain/testing';

/** The catalog in memory: products in order, one version for all. */
export class MemoryCatalog {
  private readonly products = new Map<string, { priceCents: number; quantity: number }>();
  readonly epoch = 1;
  sequence = 0;
  /** Set to make every question fail with it. */
  failure: Error | undefined;
  /** Questions so far. */
  questions = 0;

  set(name: string, stock: { priceCents: number; quantity: number }): this {
    this.products.set(name, stock);
    this.sequence += 1;
    return this;
  }

  async getProduct(name: string): Promise<StockResult> {
    this.questions += 1;
    if (this.failure) throw this.failure;
    const { epoch, sequence } = this;
    const stock = this.products.get(name);
    if (stock) return { kind: 'stock', stock: { name, ...stock, epoch, sequence } };
    const similar = [...this.products.keys()].find((other) => other.toLowerCase() === name.toLowerCase());
    return { kind: 'absent', epoch, sequence, similar };
  }

  async listProducts({ page }: ListCallOptions = {}): Promise<StockListResult> {
    this.questions += 1;
    if (this.failure) throw this.failure;
    const { epoch, sequence } = this;
    const all = [...this.products].map(([name, stock]) => ({ name, ...stock }));
    if (page === undefined) return { kind: 'stock_list', list: { products: all, epoch, sequence } };
    const products = all.slice((page - 1) * productsPerPage, page * productsPerPage);
    return { kind: 'stock_list', list: { products, total: all.length, epoch, sequence } };
  }
}

function page(title: string): Page {
  const text = (body: string, contentType: string) => staticFile(Buffer.from(body), `${contentType}; charset=utf-8`);
  return new Page(
    new Map([
      ['index.html', text(`<!doctype html><title>${title}</title>`, 'text/html')],
      ['main.js', text('export {};', 'text/javascript')],
    ]),
  );
}

/** The whole public application over fake ports, not listening; ask it with `inject`. */
export async function publicApp({
  catalog = new MemoryCatalog(),
  group = new ScriptedOrderGroup({}),
  members = [],
  hasLabPage = true,
  fastPath,
  logger = createJsonLogger({ level: 'silent', worker: 'test' }),
}: {
  catalog?: MemoryCatalog;
  group?: OrderGroup;
  /** What the order replicas say when they are asked for the lab page. */
  members?: readonly MemberReport[];
  hasLabPage?: boolean;
  /** Answers in front of the framework; only of use for an application that listens. */
  fastPath?: FastPath;
  logger?: JsonLogger;
} = {}): Promise<NestFastifyApplication> {
  const directory = {
    start: () => undefined,
    close: async () => undefined,
    leader$: () => new BehaviorSubject(undefined),
    checkLeader: async () => undefined,
  };
  const observer = hasLabPage ? labPage() : undefined;
  const application = await createServiceApp(
    PublicModule.forRoot({
      products: {
        catalog: new CatalogReader(catalog, { deadlineMs: 900 }),
        cache: {
          name: 'frontend',
          subscriberId: 'frontend-test',
          origin: { url: 'http://127.0.0.1:9', receiver: 'catalog' },
          callbackUrl: 'http://127.0.0.1:9',
          auth: 'none',
          autoStart: false,
          metrics: false,
        },
      },
      orders: { group, deadlineMs: 1000 },
      nomination: { directory, logger, heartbeatIntervalMs: 3000 },
      storefront: page('Toy Store'),
      observer,
      readiness: new Readiness(),
      registry: new Registry(),
    }),
    { kind: 'public', logger, toProblem: cacheRefusal, ...(fastPath && { fastPath }) },
  );
  observer?.notice({
    kind: 'started',
    frontend: 'frontend-test',
    orders: { survey: async () => members, current: () => undefined },
    catalog: { survey: async () => [] },
    cache: application.get(CoherentCache),
  });
  await compressLists(application);
  application.get(ApiDocument).describe(application);
  await application.init();
  await application.getHttpAdapter().getInstance().ready();
  return application;
}
