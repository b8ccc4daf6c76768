import { Body, Controller, Get, Header, HttpCode, Inject, Logger, Post, Query } from '@nestjs/common';
import { catalogRoutes, type ToyImportReport, toyListBytesMax } from '@toystore/contracts';
import {
  CatalogEpoch,
  CatalogLeadership,
  type ImportOutcome,
  ImportToys,
  StockStateMachine,
} from '@toystore/domain/catalog';
import { ProblemError } from '@toystore/service';
import { comparedWithStore, optionsInQuery, type ParsedList, problemLines, withWarnings } from '@toystore/toy-list';
import { type CatalogConfig, catalogConfig } from '../config/catalog.config.js';
import { operatorDeadline } from '../stock/operator-deadline.js';
import { catalogCsv } from '../projection/catalog-csv.js';
import { notLeader, requireEpoch, toRetryableProblem } from '../stock/stock-problems.js';
import { ToyListParser } from './toy-list-parser.js';

/** `/toys` exports the products as a toy list, and imports new toys and prices from one. */
@Controller(catalogRoutes.toys)
export class ToysController {
  private readonly logger: Logger = new Logger(ToysController.name);

  constructor(
    private readonly parser: ToyListParser,
    private readonly importToys: ImportToys,
    private readonly machine: StockStateMachine,
    private readonly epoch: CatalogEpoch,
    private readonly leadership: CatalogLeadership,
    @Inject(catalogConfig.KEY) private readonly config: CatalogConfig,
  ) {}

  @Get()
  @Header('content-type', 'text/csv; charset=utf-8')
  export(): Promise<string> {
    requireEpoch(this.epoch);
    return catalogCsv(this.machine.ledger.list());
  }

  /**
   * Imports a toy list. Without `apply=true` it only reports what would change. Clients that send import options use
   * the alias `/toys/imports`, which older releases lack, so that those fail instead of ignoring the options.
   */
  @Post(['', 'imports'])
  @HttpCode(200)
  async import(@Body() list: unknown, @Query() query: Record<string, unknown>): Promise<ToyImportReport> {
    requireEpoch(this.epoch);
    const { toys, fields, reading } = await this.toysIn(list, query);
    const blocker = await this.importToys.upgradeBlockerFor(toys);
    if (blocker !== undefined)
      throw invalidList(
        `not every catalog is known to support its optional fields (${blocker}). Start or upgrade them, or leave those columns out with --ignore.`,
      );
    // A catalog that was deposed during the parse would compare the list with outdated products.
    if (!this.leadership.isServing) throw notLeader(this.leadership.notLeader());
    const existing = this.machine.ledger.list().map(({ name }) => name);
    const applied = query['apply'] === 'true';
    const outcome = applied
      ? await this.importToys.import(toys, operatorDeadline(), fields).catch((error: unknown): ImportOutcome => {
          throw toRetryableProblem('The import may not be complete; repeat it', error, this.leadership);
        })
      : this.importToys.preview(toys, fields);
    if (outcome.kind === 'too_many')
      throw invalidList(`with it there would be ${outcome.count} toys, more than the catalog may have`);
    if (applied) this.logger.log(describeImport(outcome));
    const { added, repriced, updated, unchanged, unlisted } = outcome.plan;
    return {
      applied,
      added: [...added],
      repriced: [...repriced],
      ...(updated && { updated: updated.length }),
      unchanged,
      unlisted,
      reading: comparedWithStore(withWarnings(reading, toys, existing), this.config.currency),
    };
  }

  private async toysIn(list: unknown, query: Record<string, unknown>): Promise<Extract<ParsedList, { kind: 'valid' }>> {
    if (!Buffer.isBuffer(list))
      throw new ProblemError('unsupported-media-type', 'A toy list is sent as application/octet-stream.');
    if (list.length > toyListBytesMax)
      throw invalidList(`it has ${list.length} bytes, and a toy list may have at most ${toyListBytesMax}`);
    const existing = new Map(this.machine.ledger.list().map(({ name, priceCents }) => [name, priceCents]));
    const file = await this.parser.parse(list, { options: optionsInQuery(query), existing });
    if (file.kind === 'valid') return file;
    const lines = problemLines(file, 'Choose an option for each problem and add it to the command.');
    throw invalidList(`\n${lines.join('\n')}`);
  }
}

/** An import has no idempotency key, so its retry cannot be distinguished from another import that changes nothing. */
function describeImport({ plan }: Extract<ImportOutcome, { kind: 'imported' }>): string {
  const { added, repriced, updated = [], unchanged } = plan;
  const counts = `${added.length} added, ${repriced.length} repriced, ${updated.length} updated, ${unchanged} unchanged`;
  const isEmpty = added.length + repriced.length + updated.length === 0;
  return `Import: ${counts}${isEmpty ? ' (repeated, or already up to date)' : ''}`;
}

function invalidList(why: string): ProblemError {
  return new ProblemError('validation-failed', `The toy list cannot be used; nothing was changed: ${why}`);
}
