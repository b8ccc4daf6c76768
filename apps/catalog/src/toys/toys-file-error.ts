import { InitialStockError } from '@toystore/domain/catalog';
import { type InvalidList, problemLines } from '@toystore/toy-list';

const howToPass =
  "Choose an option for each problem and add it to TOYS_CSV_OPTIONS, as in TOYS_CSV_OPTIONS='OPTION …'.";

/** The CSV file with the initial stock (`TOYS_CSV`) cannot be used. Nothing was loaded. */
export class ToysFileError extends InitialStockError {
  override readonly name = 'ToysFileError';
  readonly code = 'TOYS_FILE_INVALID';

  constructor(
    readonly path: string,
    readonly list: InvalidList,
  ) {
    const title = `The toy list ${path} (TOYS_CSV) cannot be used; nothing was loaded:`;
    super([title, ...problemLines(list, howToPass)].join('\n'));
  }
}
