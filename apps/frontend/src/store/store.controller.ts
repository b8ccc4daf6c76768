import { Controller, Get, Header } from '@nestjs/common';
import { ApiOkResponse, ApiOperation, ApiTags } from '@nestjs/swagger';
import { publicRoutes, StoreAnswer } from '@toystore/contracts';
import { ProblemError } from '@toystore/service';
import { ApiProblems } from '../docs/api-problems.decorator.js';
import { CurrencyService } from './currency.service.js';

@ApiTags('store')
@Controller(publicRoutes.store)
export class StoreController {
  constructor(private readonly currency: CurrencyService) {}

  @Get()
  @Header('cache-control', 'no-cache')
  @ApiOperation({ summary: 'The currency of all prices and costs' })
  @ApiOkResponse({ type: StoreAnswer })
  @ApiProblems('unavailable')
  async store(): Promise<StoreAnswer> {
    const currency = await this.currency.current();
    if (currency !== undefined) return { data: { currency } };
    const detail = 'The currency is unknown until the catalog responds. Try again shortly.';
    throw new ProblemError('unavailable', detail, { retryAfterMs: 1000 });
  }
}
