import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test, type TestingModuleBuilder } from '@nestjs/testing';
import { LeaderTestingModule } from '@quorumkit/leader/testing';
import { injectSigned, jsonPost, parsedResponse } from '@toystore/cluster/testing';
import { CatalogClient } from '@toystore/contracts';
import {
  type AdmissionOptions,
  admissionOptionsDefault,
  catalogCallOptionsDefault,
  Leadership,
} from '@toystore/domain/order';
import { type FakeCatalog } from '@toystore/domain/testing';
import { until } from '@toystore/harness';
import { ServiceAdapter } from '@toystore/service';
import { AppModule } from '../app.module.js';
import { ORDER_LIMITS, type OrderLimits } from '../config/order-limits.js';
import { orderConfig, readOrderConfig } from '../config/order.config.js';

/** The real `AppModule` as the leader of a group of one, with its log in memory and a catalog that the test controls. */
export class OrderApp {
  private constructor(
    readonly app: NestFastifyApplication,
    private readonly folder: string,
    private readonly opened: AsyncDisposableStack,
  ) {}

  static async start(
    catalog: FakeCatalog,
    admission: Partial<AdmissionOptions> = {},
    builder: TestingModuleBuilder = Test.createTestingModule({ imports: [AppModule] }),
  ): Promise<OrderApp> {
    await using opened = new AsyncDisposableStack();
    const { path: folder } = opened.use(await mkdtempDisposable(join(tmpdir(), 'order-app-')));
    const limits: OrderLimits = {
      catalogCalls: { ...catalogCallOptionsDefault, retry: { firstMs: 1, maxMs: 5 } },
      admission: { ...admissionOptionsDefault, ...admission },
    };
    const module = await LeaderTestingModule.replaceIn(builder, { groups: ['orders'] })
      .overrideProvider(orderConfig.KEY)
      .useValue(readOrderConfig({ DATA_DIR: folder, CLUSTER_SECRET: 's'.repeat(32), LOG_LEVEL: 'silent' }))
      .overrideProvider(CatalogClient)
      .useValue(new CatalogClient(catalog.transport))
      .overrideProvider(ORDER_LIMITS)
      .useValue(limits)
      .compile();
    const app = module.createNestApplication<NestFastifyApplication>(new ServiceAdapter('internal'), { logger: false });
    opened.defer(() => app.close());
    await app.init();
    const leadership = app.get(Leadership);
    await until('the replica serves as leader', () => leadership.sales?.isOpen === true);
    return new OrderApp(app, folder, opened.move());
  }

  get ordersCsvPath(): string {
    return join(this.folder, 'orders.csv');
  }

  async place(body: unknown, headers: Record<string, string> = {}) {
    const response = await injectSigned(this.app, jsonPost('/orders', body, { 'idempotency-key': 'k', ...headers }));
    return { ...parsedResponse(response), headers: response.headers };
  }

  async get(url: string, headers: Record<string, string> = {}) {
    return parsedResponse(await injectSigned(this.app, { method: 'GET', url, headers }));
  }

  stop(): Promise<void> {
    return this.opened.disposeAsync();
  }
}
