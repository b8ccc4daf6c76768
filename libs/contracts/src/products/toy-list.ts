import { priceCentsMax } from '../money/price.js';
import {
  FlagProperty,
  IntegerProperty,
  ListProperty,
  MessageProperty,
  ProductNameProperty,
  TextProperty,
} from '../validation/property.js';

import { productsMax } from './product-view.js';
import { StockItem } from './stock-view.js';

/** The maximum size of a toy list in bytes. It is enough for 10,000 toys with names of the maximum length. */
export const toyListBytesMax = 4 * 1024 * 1024;

export const toyListColumnsMax = 500;

/** The maximum number of skipped rows that an import report lists. The same limit applies to adjusted rows. */
export const toyListRowsReportedMax = 1_000;

/** The file in a catalog's data folder that holds the report on the import of its initial toys. */
export const firstImportFile = 'first-import.json';

/** The report on the toy list that the catalog imports when it first starts. */
export interface FirstImport {
  /** False if errors in the initial CSV file of toys prevented the catalog from starting. */
  readonly usable: boolean;
  readonly text: string;
}

export class ListColumn {
  @IntegerProperty({ min: 1, description: 'position in the header' })
  number!: number;

  @TextProperty({ lengthMax: 100 })
  name!: string;
}

export class UsedColumn extends ListColumn {
  @TextProperty({ lengthMax: 200, example: 'price' })
  as!: string;
}

/** A row of a toy list that was skipped or adjusted. */
export class RowRemark {
  @IntegerProperty({ min: 1, description: 'the line on which the row starts' })
  line!: number;

  @TextProperty({ lengthMin: 0, lengthMax: 100 })
  name!: string;

  @TextProperty({ lengthMax: 2_000 })
  reason!: string;
}

/** A likely mistake in a toy list that does not stop its import. */
class ListWarning {
  @TextProperty({ lengthMax: 2_000 })
  message!: string;
}

/** How the catalog interpreted the columns and rows of an imported CSV file of toys. */
export class ToyListReading {
  @ListProperty(UsedColumn, { countMax: toyListColumnsMax })
  columnsUsed!: UsedColumn[];

  @ListProperty(ListColumn, { countMax: toyListColumnsMax })
  columnsIgnored!: ListColumn[];

  @ListProperty(RowRemark, { countMax: toyListRowsReportedMax, description: 'the first rows that were not imported' })
  skipped!: RowRemark[];

  @IntegerProperty()
  skippedCount!: number;

  @ListProperty(RowRemark, {
    countMax: toyListRowsReportedMax,
    description: 'the first rows whose name, stock or price was adjusted',
  })
  adjusted!: RowRemark[];

  @IntegerProperty()
  adjustedCount!: number;

  @TextProperty({ lengthMax: 3, optional: true, description: 'ISO 4217 code of the prices, if the list shows it' })
  currency?: string;

  @TextProperty({ lengthMax: 20, optional: true, description: 'set instead of currency for a sign such as $ or kr' })
  currencySign?: string;

  @TextProperty({
    lengthMax: 3,
    optional: true,
    description: "the store's currency, if it does not use the list's sign",
  })
  storeCurrency?: string;

  @ListProperty(ListWarning, { countMax: 20, optional: true, description: 'absent if there are none' })
  warnings?: ListWarning[];
}

/** An existing toy whose price the import changes. */
export class RepricedToy {
  @ProductNameProperty()
  name!: string;

  @IntegerProperty({ max: priceCentsMax })
  fromCents!: number;

  @IntegerProperty({ max: priceCentsMax })
  toCents!: number;
}

/** The response to the catalog's `POST /toys`: what the import changed, or what it would change in a dry run. */
export class ToyImportReport {
  @FlagProperty({ description: 'false for a dry run, which only reports what would change' })
  applied!: boolean;

  @ListProperty(StockItem, { countMax: productsMax })
  added!: StockItem[];

  @ListProperty(RepricedToy, { countMax: productsMax })
  repriced!: RepricedToy[];

  @IntegerProperty({ min: 1, optional: true, description: 'existing toys whose optional fields change, if any' })
  updated?: number;

  @IntegerProperty({ description: 'listed toys that the catalog already has with the same values' })
  unchanged!: number;

  @IntegerProperty({ description: 'toys in the catalog that are not in the list; they are kept' })
  unlisted!: number;

  @ListProperty(StockItem, {
    countMax: productsMax,
    optional: true,
    description: 'listed toys that stay removed because the option bring-back is not set, if any',
  })
  leftOut?: StockItem[];

  @MessageProperty(ToyListReading, { optional: true })
  reading?: ToyListReading;
}
