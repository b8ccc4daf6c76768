import { join } from 'node:path';
import { type DynamicModule, Module } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test, type TestingModuleBuilder } from '@nestjs/testing';
import { LeaderModule } from '@quorumkit/leader';
import { SystemClock } from '@quorumkit/leader/internal';
import { InMemoryNetwork, type MemoryLogStore } from '@quorumkit/leader/internal/testing';
import {
  type InjectedCall,
  type InjectedResponse,
  injectSigned,
  jsonPost,
  parsedResponse,
} from '@toystore/cluster/testing';
import { toyListBytesMax } from '@toystore/contracts';
import { CatalogOpening } from '@toystore/domain/catalog';
import { METRICS_REGISTRY, ServiceAdapter } from '@toystore/service';
import type { Registry } from 'prom-client';
import { AppModule } from '../app.module.js';
import { catalogConfig, readCatalogConfig } from '../config/catalog.config.js';
import { ReplicationModule } from '../replication/replication.module.js';

export interface CatalogAppOptions {
  /** The log store, which persists across restarts of the application. */
  readonly store: MemoryLogStore;
  readonly folder: string;
  readonly leaseMs?: number;
  readonly env?: Readonly<Record<string, string>>;
  /** Runs the application as one replica of a replicated catalog. By default it is the only replica. */
  readonly member?: CatalogMember;
}

export interface CatalogMember {
  readonly id: string;
  readonly ids: readonly string[];
  readonly network: InMemoryNetwork;
}

/** The real `AppModule`, over a log in memory; it can be stopped and started again on the same log. */
export class CatalogApp {
  private constructor(readonly app: NestFastifyApplication) {}

  /**
   * Resolves when the catalog is ready for sales, and rejects if it cannot become ready. With `member`, it does not
   * wait for that.
   */
  static async start(
    options: CatalogAppOptions,
    builder: TestingModuleBuilder = Test.createTestingModule({ imports: [AppModule] }),
  ): Promise<CatalogApp> {
    const { folder, leaseMs = 100, member } = options;
    const config = readCatalogConfig({
      DATA_DIR: folder,
      TOYS_CSV: join(folder, 'toys.csv'),
      LEASE_MS: String(leaseMs),
      // The interval is so long that it never fires, because the tests trigger restocking themselves.
      RESTOCK_INTERVAL_MS: '1h',
      CLUSTER_SECRET: 's'.repeat(32),
      LOG_LEVEL: 'silent',
      ...options.env,
    });
    const module = await builder
      .overrideProvider(catalogConfig.KEY)
      .useValue({ ...config, hasStandbys: member !== undefined })
      .overrideModule(ReplicationModule)
      .useModule(replicationInMemory(options))
      .compile();
    const app = module.createNestApplication<NestFastifyApplication>(new ServiceAdapter('internal'), { logger: false });
    await using onFailure = new AsyncDisposableStack();
    onFailure.defer(() => app.close());
    await app.init();
    if (member === undefined) await app.get(CatalogOpening).opened;
    onFailure.move();
    return new CatalogApp(app);
  }

  async get(url: string) {
    return parsedResponse(await this.call({ method: 'GET', url }));
  }

  /** Registers a cache (POST) or renews its lease (PUT). */
  async subscriber(method: 'POST' | 'PUT', url: string, body: object) {
    return parsedResponse(await this.call({ ...jsonPost(url, body), method }));
  }

  async debit(debits: readonly object[], { term = 1, settledThrough = 0 } = {}) {
    return this.post({ term, settledThrough, debits });
  }

  async post(body: object) {
    const response = await this.call(jsonPost('/debits', body));
    return { ...parsedResponse(response), version: response.headers['min-catalog-seq'] };
  }

  /** Posts a toy list to `/toys`, with the import's parameters in `query`. */
  async sendToys(list: string, query: string) {
    const headers = { 'content-type': 'application/octet-stream' };
    return parsedResponse(await this.call({ method: 'POST', url: `/toys?${query}`, headers, payload: list }));
  }

  async quantityOf(name: string): Promise<unknown> {
    return (await this.get(`/products/${name}`)).body['quantity'];
  }

  /** Returns the value of a metric that has no labels. */
  async metricOf(name: string): Promise<number | undefined> {
    const metric = await this.app.get<Registry>(METRICS_REGISTRY).getSingleMetric(name)?.get();
    return metric?.values[0]?.value;
  }

  call(request: InjectedCall): Promise<InjectedResponse> {
    return injectSigned(this.app, request);
  }

  stop(): Promise<void> {
    return this.app.close();
  }
}

@Module({})
class InMemoryReplicationModule {}

function replicationInMemory({ store, member }: CatalogAppOptions): DynamicModule {
  const clock = new SystemClock();
  const { id, ids, network } = member ?? { id: 'catalog', ids: ['catalog'], network: new InMemoryNetwork(clock) };
  const leader = LeaderModule.forRoot({
    isGlobal: true,
    metrics: false,
    serveFrom: 'bootstrap',
    groups: [
      {
        name: 'catalog',
        nodeId: id,
        members: ids.map((each) => ({ id: each, url: `http://${each}.invalid`, priority: 1 })),
        firstStart: 'assumeNew',
        dataDir: 'memory',
        auth: 'none',
        // Among replicas, only a test starts an election, even on a slow machine. A sole catalog keeps the default
        // timeout, because it must elect itself again if reading a long toy list makes it step down.
        ...(member && { electionTimeoutMs: [20_000, 30_000] }),
        limits: { commandBytesMax: toyListBytesMax, deadlineMs: 5_000 },
        clock,
        logStore: store,
        transport: network.transport(id),
      },
    ],
  });
  return { module: InMemoryReplicationModule, imports: [leader] };
}
