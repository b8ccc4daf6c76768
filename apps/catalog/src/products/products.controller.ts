import { Controller, Get, Param, Query } from '@nestjs/common';
import { catalogRoutes, parseProductName, type StockList, type StockView, unreachable } from '@toystore/contracts';
import { ReadStock } from '@toystore/domain/catalog';
import { ProblemError } from '@toystore/service';
import { catalogStarting } from '../stock/stock-problems.js';
import { ParsePagePipe } from './parse-page.pipe.js';

/** Serves the products and their stock. Each response includes the catalog's data version. */
@Controller(catalogRoutes.products)
export class ProductsController {
  constructor(private readonly stock: ReadStock) {}

  /** Without a page, the response lists all products. */
  @Get()
  list(@Query('page', ParsePagePipe) page: number | undefined): StockList {
    const read = this.stock.list(page);
    if (read.kind === 'starting') throw catalogStarting();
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
}
