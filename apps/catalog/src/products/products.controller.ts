import { randomUUID } from 'node:crypto';
import { Controller, Get, Headers, Param, Query, Res } from '@nestjs/common';
import type { Version } from '@quorumkit/cache';
import { catalogRoutes, parseProductName, type StockList, type StockView, unreachable } from '@toystore/contracts';
import { ReadStock } from '@toystore/domain/catalog';
import { ProblemError } from '@toystore/service';
import type { FastifyReply } from 'fastify';
import { catalogStarting } from '../stock/stock-problems.js';
import { ParsePagePipe } from './parse-page.pipe.js';

/** Serves the products and their stock. Each response includes the catalog's data version. */
@Controller(catalogRoutes.products)
export class ProductsController {
  /** A catalog that was restored from a backup or replaced repeats earlier versions, with other stock. */
  private readonly incarnation: string = randomUUID();

  constructor(private readonly stock: ReadStock) {}

  /** Without a page, the response lists all products. A caller that has the current list receives 304. */
  @Get()
  list(
    @Query('page', ParsePagePipe) page: number | undefined,
    @Headers('if-none-match') knownTag: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): StockList | undefined {
    const { version } = this.stock;
    if (version !== undefined && knownTag === this.tagOf(version)) {
      void reply.code(304).header('etag', knownTag);
      return undefined;
    }
    const read = this.stock.list(page);
    if (read.kind === 'starting') throw catalogStarting();
    void reply.header('etag', this.tagOf(read));
    const { products, total, epoch, sequence } = read;
    return { products: [...products], ...(page !== undefined && { total }), epoch, sequence };
  }

  /** No pipe validates the name, because the 404 for an invalid one must include the version too. */
  @Get(':name')
  product(@Param('name') rawName: string): StockView {
    const read = this.stock.product(parseProductName(rawName));
    switch (read.kind) {
      case 'stock':
        return { ...read.product, epoch: read.epoch, sequence: read.sequence };
      case 'absent':
        throw new ProblemError('unknown-product', 'There is no product of that name.', {
          extensions: { epoch: read.epoch, sequence: read.sequence, similar: read.similar },
        });
      case 'starting':
        throw catalogStarting();
      default:
        return unreachable(read);
    }
  }

  private tagOf({ epoch, sequence }: Version): string {
    return `"${epoch}.${sequence}-${this.incarnation}"`;
  }
}
