import { Injectable, Logger } from '@nestjs/common';
import { type ToyImportReport, toyListBytesMax } from '@toystore/contracts';
import {
  CatalogEpoch,
  CatalogLeadership,
  ImportToys,
  StockStateMachine,
  StoredSettings,
  type ToyImportOutcome,
} from '@toystore/domain/catalog';
import { ProblemError } from '@toystore/service';
import { type ParsedList, problemLines, withWarnings } from '@toystore/toy-list';
import { catalogCsv } from '../projection/catalog-csv.js';
import { operatorDeadline } from '../stock/operator-deadline.js';
import { notLeader, requireEpoch, toRetryableProblem } from '../stock/stock-problems.js';
import { type ParseOptions, ToyListParser } from './toy-list-parser.js';

interface ImportRequest {
  /** The body of the request, which must be the bytes of a toy list. */
  readonly body: unknown;
  /** How to read the list: the options of `lab toys import`. */
  readonly options: ParseOptions['options'];
  /** If false, the import only reports what it would change. */
  readonly apply: boolean;
}

type ValidList = Extract<ParsedList, { kind: 'valid' }>;

/** Exports and imports toy lists. Every method reports a rejection by throwing a `ProblemError`. */
@Injectable()
export class ToysService {
  // Operators filter the log by this context, so it does not follow the name of the class.
  private readonly logger: Logger = new Logger('ToysController');

  constructor(
    private readonly parser: ToyListParser,
    private readonly importToys: ImportToys,
    private readonly machine: StockStateMachine,
    private readonly epoch: CatalogEpoch,
    private readonly leadership: CatalogLeadership,
    private readonly settings: StoredSettings,
  ) {}

  export(): Promise<string> {
    requireEpoch(this.epoch);
    return catalogCsv(this.machine.ledger.list());
  }

  async import({ body, options, apply }: ImportRequest): Promise<ToyImportReport> {
    requireEpoch(this.epoch);
    const list = await this.parse(body, options);
    await this.requireSupportedFields(list);
    // A catalog that was deposed during the parse would compare the list with outdated products.
    if (!this.leadership.isServing) throw notLeader(this.leadership.notLeader());

    const { bringBack } = list;
    const namesBefore = this.machine.ledger.list().map(({ name }) => name);
    const outcome = apply ? await this.commit(list) : this.importToys.preview(list.toys, list.fields, { bringBack });
    if (outcome.kind === 'too_many')
      throw invalidList(`with it there would be ${outcome.count} toys, more than the catalog may have`);
    if (apply) this.logger.log(describeImport(outcome));

    const { plan, leftOut } = outcome;
    const { added, repriced, updated, unchanged, unlisted } = plan;
    return {
      applied: apply,
      added: [...added],
      repriced: [...repriced],
      ...(updated && { updated: updated.length }),
      unchanged,
      unlisted,
      ...(leftOut.length > 0 && { leftOut: [...leftOut] }),
      reading: withWarnings(list.reading, list.toys, namesBefore, leftOut),
    };
  }

  private async parse(body: unknown, options: ImportRequest['options']): Promise<ValidList> {
    if (!Buffer.isBuffer(body))
      throw new ProblemError('unsupported-media-type', 'A toy list is sent as application/octet-stream.');
    if (body.length > toyListBytesMax)
      throw invalidList(`it has ${body.length} bytes, and a toy list may have at most ${toyListBytesMax}`);
    const { ledger } = this.machine;
    const [existing, removed] = [ledger.list(), ledger.listRemoved()].map(
      (toys) => new Map(toys.map(({ name, priceCents }) => [name, priceCents])),
    );
    const { currency } = this.settings.effective;
    const list = await this.parser.parse(body, { options, existing, removed, currency });
    if (list.kind === 'valid') return list;
    const lines = problemLines(list, 'Choose an option for each problem and add it to the command.');
    throw invalidList(`\n${lines.join('\n')}`);
  }

  /** The list's optional columns need a log version that every catalog must support. */
  private async requireSupportedFields({ toys }: ValidList): Promise<void> {
    const blocker = await this.importToys.upgradeBlockerFor(toys);
    if (blocker !== undefined)
      throw invalidList(
        `not every catalog is known to support its optional fields (${blocker}). Start or upgrade them, or leave those columns out with --ignore.`,
      );
  }

  private async commit({ toys, fields, bringBack }: ValidList): Promise<ToyImportOutcome> {
    try {
      return await this.importToys.import(toys, operatorDeadline(), fields, { bringBack });
    } catch (error) {
      throw toRetryableProblem('The import may not be complete; repeat it', error, this.leadership);
    }
  }
}

/** An import has no idempotency key, so its retry cannot be distinguished from another import that changes nothing. */
function describeImport({ plan, leftOut }: Extract<ToyImportOutcome, { kind: 'imported' }>): string {
  const { added, repriced, updated = [], unchanged } = plan;
  const counts = `${added.length} added, ${repriced.length} repriced, ${updated.length} updated, ${unchanged} unchanged`;
  const isEmpty = added.length + repriced.length + updated.length === 0;
  const removed = leftOut.length > 0 ? `, ${leftOut.length} left out as removed` : '';
  return `Import: ${counts}${removed}${isEmpty ? ' (repeated, or already up to date)' : ''}`;
}

function invalidList(why: string): ProblemError {
  return new ProblemError('validation-failed', `The toy list cannot be used; nothing was changed: ${why}`);
}
