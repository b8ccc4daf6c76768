import { Body, Controller, Get, Header, HttpCode, Post, Query } from '@nestjs/common';
import { catalogRoutes, type ToyImportReport } from '@toystore/contracts';
import { optionsInQuery } from '@toystore/toy-list';
import { ToysService } from './toys.service.js';

/** `/toys` exports the products as a toy list, and imports new toys and prices from one. */
@Controller(catalogRoutes.toys)
export class ToysController {
  constructor(private readonly toys: ToysService) {}

  @Get()
  @Header('content-type', 'text/csv; charset=utf-8')
  export(): Promise<string> {
    return this.toys.export();
  }

  /** Imports a toy list. Without `apply=true` it only reports what would change. The manual documents both paths. */
  @Post(['', 'imports'])
  @HttpCode(200)
  import(@Body() body: unknown, @Query() query: Record<string, unknown>): Promise<ToyImportReport> {
    return this.toys.import({ body, options: optionsInQuery(query), apply: query['apply'] === 'true' });
  }
}
