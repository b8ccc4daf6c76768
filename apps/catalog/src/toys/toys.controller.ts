import { Body, Controller, Get, Header, HttpCode, Post, Query } from '@nestjs/common';
import { catalogRoutes, type ToyImportReport } from '@toystore/contracts';
import {
  CatalogEpoch,
  CatalogLeadership,
  type ImportOutcome,
  ImportToys,
  StockStateMachine,
} from '@toystore/domain/catalog';
import { ProblemError } from '@toystore/service';
import { openEpoch } from '../stock/open-epoch.js';
import { catalogCsv } from '../projection/catalog-csv.js';
import { repeatLater } from '../stock/repeat-later.js';
import { parseToys, type Toy } from './toys-csv.js';
import { toyProblemLines } from './toys-file-error.js';

/** `/toys`: the products as a toy list, and new toys and prices from one. */
@Controller(catalogRoutes.toys)
export class ToysController {
  constructor(
    private readonly importToys: ImportToys,
    private readonly machine: StockStateMachine,
    private readonly epoch: CatalogEpoch,
    private readonly leadership: CatalogLeadership,
  ) {}

  @Get()
  @Header('content-type', 'text/csv; charset=utf-8')
  export(): string {
    openEpoch(this.epoch);
    return catalogCsv(this.machine.ledger.list());
  }

  /** Imports a toy list; without `apply=true` it only says what would change. */
  @Post()
  @HttpCode(200)
  async import(
    @Body() list: unknown,
    @Query('apply') apply: unknown,
    @Query('encoding') encoding: unknown,
  ): Promise<ToyImportReport> {
    openEpoch(this.epoch);
    const toys = toysIn(list, typeof encoding === 'string' ? encoding : undefined);
    const applied = apply === 'true';
    const outcome = applied
      ? await this.importToys.import(toys).catch((error: unknown): ImportOutcome => {
          throw repeatLater('The import may not be complete; repeat it', error, this.leadership);
        })
      : this.importToys.preview(toys);
    if (outcome.kind === 'too_many')
      throw refused(`with it there would be ${outcome.count} toys, more than the catalog may have`);
    const { added, repriced, unchanged, unlisted } = outcome.plan;
    return { applied, added: [...added], repriced: [...repriced], unchanged, unlisted };
  }
}

function toysIn(list: unknown, encoding: string | undefined): readonly Toy[] {
  if (!Buffer.isBuffer(list))
    throw new ProblemError('unsupported-media-type', 'A toy list is sent as application/octet-stream.');
  const file = parseToys(list, { encoding });
  if (file.kind === 'invalid') throw refused(`\n${toyProblemLines(file.problems).join('\n')}`);
  return file.toys;
}

function refused(why: string): ProblemError {
  return new ProblemError('validation-failed', `The toy list cannot be used; nothing was changed: ${why}`);
}
