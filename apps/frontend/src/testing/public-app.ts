import { HttpAdapterHost } from '@nestjs/core';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test, type TestingModuleBuilder } from '@nestjs/testing';
import { LeaderDirectory, type MemberReport } from '@quorumkit/leader';
import {
  CatalogClient,
  type CurrencyResult,
  type ListCallOptions,
  productsPerPage,
  type StockItem,
  type StockListResult,
  type StockResult,
} from '@toystore/contracts';
import type { OrderGroup } from '@toystore/domain/frontend';
import { ScriptedOrderGroup } from '@toystore/domain/testing';
import { JsonLogger, ServiceAdapter } from '@toystore/service';
import { Page, staticFile } from '@toystore/service/pages';
import { BehaviorSubject } from 'rxjs';
import { AppModule } from '../app.module.js';
import { CATALOG_GROUP } from '../catalog/catalog.module.js';
import { frontendConfig, readFrontendConfig } from '../config/frontend.config.js';
import { ApiDocument } from '../docs/api-document.js';
import { ORDER_GROUP } from '../nomination/nomination.module.js';
import { compressLists } from '../products/compressed-lists.js';
import { STOREFRONT } from '../storefront/storefront.controller.js';

/** An in-memory catalog. Products keep their insertion order and share one version. */
export class MemoryCatalog {
  private readonly products = new Map<string, Omit<StockItem, 'name'>>();
  readonly epoch = 1;
  sequence = 0;
  /** If set, every request fails with this error. */
  failure: Error | undefined;
  requestCount = 0;
  /** The number of responses that contained a list. */
  sentListCount = 0;
  currency: string | undefined;

  set(name: string, stock: Omit<StockItem, 'name'>): this {
    this.products.set(name, stock);
    this.sequence += 1;
    return this;
  }

  async getProduct(name: string): Promise<StockResult> {
    this.requestCount += 1;
    if (this.failure) throw this.failure;
    const { epoch, sequence } = this;
    const stock = this.products.get(name);
    if (stock) return { kind: 'stock', stock: { name, ...stock, epoch, sequence } };
    const similar = [...this.products.keys()].find((other) => other.toLowerCase() === name.toLowerCase());
    return { kind: 'absent', epoch, sequence, similar };
  }

  async getCurrency(): Promise<CurrencyResult> {
    if (this.failure) throw this.failure;
    return { kind: 'currency', currency: this.currency };
  }

  async listProducts({ page, knownTag }: ListCallOptions = {}): Promise<StockListResult> {
    this.requestCount += 1;
    if (this.failure) throw this.failure;
    const { epoch, sequence } = this;
    const tag = `"${epoch}.${sequence}"`;
    if (knownTag === tag) return { kind: 'unchanged' };
    this.sentListCount += 1;
    const all = [...this.products].map(([name, stock]) => ({ name, ...stock }));
    if (page === undefined) return { kind: 'stock_list', list: { products: all, epoch, sequence }, tag };
    const products = all.slice((page - 1) * productsPerPage, page * productsPerPage);
    return { kind: 'stock_list', list: { products, total: all.length, epoch, sequence }, tag };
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

interface PublicAppOptions {
  readonly catalog?: MemoryCatalog;
  readonly group?: OrderGroup;
  /** The status that the order replicas report to the /lab dashboard. */
  readonly members?: readonly MemberReport[];
  readonly logger?: JsonLogger;
  readonly env?: Readonly<Record<string, string>>;
  /** The testing module to build on. By default it imports only the real `AppModule`. */
  readonly builder?: TestingModuleBuilder;
  /** Runs before the application is initialized, like code in `main.ts`. */
  readonly configure?: (application: NestFastifyApplication) => void;
}

/** The frontend's public application with fake clients and no cache lease. It does not listen, so use `inject`. */
export async function publicApp({
  catalog = new MemoryCatalog(),
  group = new ScriptedOrderGroup({}),
  members = [],
  logger = new JsonLogger({ level: 'silent', worker: 'test' }),
  builder = Test.createTestingModule({ imports: [AppModule] }),
  env,
  configure,
}: PublicAppOptions = {}): Promise<NestFastifyApplication> {
  // As under `NestFactory.create`, the adapter exists before the providers. The cache needs it to mount its hook.
  const adapter = new ServiceAdapter('public');
  const adapterHost = new HttpAdapterHost();
  adapterHost.httpAdapter = adapter;
  const module = await builder
    .overrideProvider(HttpAdapterHost)
    .useValue(adapterHost)
    .overrideProvider(frontendConfig.KEY)
    .useValue(
      readFrontendConfig({ NODE_ID: 'frontend-test', CLUSTER_SECRET: 's'.repeat(32), ORDER_DEADLINE_MS: '1s', ...env }),
    )
    .overrideProvider(JsonLogger)
    .useValue(logger)
    .overrideProvider(CatalogClient)
    .useValue(catalog)
    .overrideProvider(CATALOG_GROUP)
    .useValue({ directory: idleDirectory([]), lastLeader: { id: 'catalog', url: 'http://catalog.invalid' } })
    .overrideProvider(ORDER_GROUP)
    .useValue(group)
    .overrideProvider(LeaderDirectory)
    .useValue(idleDirectory(members))
    .overrideProvider(STOREFRONT)
    .useValue(page('Toy Store'))
    .compile();
  const application = module.createNestApplication<NestFastifyApplication>(adapter, { logger });
  await using onFailure = new AsyncDisposableStack();
  onFailure.defer(() => application.close());
  await compressLists(application);
  application.get(ApiDocument).attach(application);
  configure?.(application);
  await application.init();
  await application.getHttpAdapter().getInstance().ready();
  onFailure.move();
  return application;
}

function idleDirectory(members: readonly MemberReport[]): object {
  return {
    start: () => undefined,
    leader$: () => new BehaviorSubject(undefined),
    checkLeader: async () => undefined,
    survey: async () => members,
    current: () => undefined,
  };
}
