import { Controller, Get } from '@nestjs/common';
import { catalogRoutes, type StoredCurrency } from '@toystore/contracts';
import { CatalogEpoch, StockStateMachine } from '@toystore/domain/catalog';
import { requireEpoch } from '../stock/stock-problems.js';

/** Serves the stored currency to the frontends. */
@Controller(catalogRoutes.store)
export class StoreController {
  constructor(
    private readonly machine: StockStateMachine,
    private readonly epoch: CatalogEpoch,
  ) {}

  @Get()
  currency(): StoredCurrency {
    requireEpoch(this.epoch);
    const { currency } = this.machine.ledger.settings;
    return currency === undefined ? {} : { currency };
  }
}
