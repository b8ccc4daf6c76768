import { Body, Controller, HttpCode, Post, Res } from '@nestjs/common';
import { formatMinimumVersion, type Version } from '@quorumkit/cache';
import {
  catalogRoutes,
  headerNames,
  keyedOrderOf,
  LogVersionRequest,
  type SaleResults,
  SalesBatch,
  SessionRequest,
  type SessionView,
  unreachable,
} from '@toystore/contracts';
import { ProblemError, type ReplyHeaders, type StreamedRoutes } from '@toystore/service';
import { CatalogEpoch, CatalogLeadership, TakeSales } from '@toystore/domain/catalog';
import { LogVersion } from '@toystore/domain/upgrade';
import { CatalogMetrics } from './catalog-metrics.js';
import { refuseOnStandBy } from './leader.guard.js';
import { openEpoch } from './open-epoch.js';
import { repeatLater } from './repeat-later.js';

/** What the leader of the order group calls: it opens a session, and sells in it. */
@Controller()
export class SalesController {
  readonly streamed: StreamedRoutes = {
    [`POST ${catalogRoutes.sales}`]: ({ message, reply }) => {
      refuseOnStandBy(this.leadership);
      return this.sell(message(SalesBatch), reply);
    },
  };

  constructor(
    private readonly takeSales: TakeSales,
    private readonly epoch: CatalogEpoch,
    private readonly leadership: CatalogLeadership,
    private readonly metrics: CatalogMetrics,
    private readonly logVersion: LogVersion,
  ) {}

  @Post(catalogRoutes.sessions)
  @HttpCode(200)
  async open(@Body() { term }: SessionRequest, @Res({ passthrough: true }) reply: ReplyHeaders): Promise<SessionView> {
    const opened = await this.orLater('The session is not open yet', () => this.takeSales.openSession(term));
    switch (opened.kind) {
      case 'till': {
        const { till, first, open } = opened;
        tellVersion(reply, opened.version);
        return { till, first, open: [...open] };
      }
      case 'too_old':
        throw new ProblemError('not-implemented', `No session was opened: ${opened.why}.`);
      case 'fenced':
        throw this.fenced(opened.term, term);
      default:
        return unreachable(opened);
    }
  }

  @Post(catalogRoutes.sales)
  @HttpCode(200)
  async sell(@Body() batch: SalesBatch, @Res({ passthrough: true }) reply: ReplyHeaders): Promise<SaleResults> {
    const { term, till, first, recordedThrough } = batch;
    const request = { term, till, first, recordedThrough, orders: batch.orders.map(keyedOrderOf) };
    const taken = await this.orLater('The sales are not recorded yet', () => this.takeSales.take(request));
    switch (taken.kind) {
      case 'sold':
        tellVersion(reply, taken.version);
        return { results: taken.outcomes.map((outcome) => ({ outcome })) };
      case 'closed':
        throw new ProblemError('conflict', `Session ${till} is closed: a later one was opened. Nothing was sold.`);
      case 'fenced':
        throw this.fenced(taken.term, term);
      default:
        return unreachable(taken);
    }
  }

  /** Before the first order with a field that earlier releases do not know. */
  @Post(catalogRoutes.logVersion)
  @HttpCode(204)
  async raiseLogVersion(@Body() { version }: LogVersionRequest): Promise<void> {
    const obstacle = await this.logVersion.obstacleTo(version);
    if (obstacle !== undefined) throw new ProblemError('not-implemented', obstacle);
    await this.orLater('The version is not recorded yet', () => this.logVersion.raiseTo(version));
  }

  private async orLater<T>(what: string, work: () => Promise<T>): Promise<T> {
    openEpoch(this.epoch);
    try {
      return await work();
    } catch (error) {
      throw repeatLater(what, error, this.leadership);
    }
  }

  private fenced(seen: number, term: number): ProblemError {
    this.metrics.batchFenced();
    return new ProblemError('stale-fence', `A leader of term ${seen} has been here; term ${term} is over.`, {
      extensions: { term: seen },
    });
  }
}

function tellVersion(reply: ReplyHeaders, version: Version): void {
  reply.header(headerNames.minCatalogSeq, formatMinimumVersion(version));
}
