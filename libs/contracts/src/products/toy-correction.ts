import { priceCentsMax } from '../money/price.js';
import {
  FlagProperty,
  IntegerProperty,
  MessageProperty,
  OneOfProperty,
  ProductNameProperty,
  TextProperty,
} from '../validation/property.js';

import { StockItem } from './stock-view.js';

/** The highest stock that an operator can set for a toy. The CSV import has the same limit. */
export const correctedQuantityMax = 999_999_999;

/**
 * The body of the catalog's `POST /toys/corrections`. The action `set` needs `priceCents`, or one of `quantity` and
 * `add`, or both. `remove` takes none.
 */
export class ToyCorrection {
  @TextProperty({ lengthMax: 64, description: 'idempotency key: a retry with the same key is not applied again' })
  key!: string;

  @OneOfProperty(['set', 'remove'])
  action!: 'set' | 'remove';

  @ProductNameProperty()
  name!: string;

  @IntegerProperty({ max: correctedQuantityMax, optional: true })
  quantity?: number;

  @IntegerProperty({ min: -correctedQuantityMax, max: correctedQuantityMax, optional: true })
  add?: number;

  @IntegerProperty({ max: priceCentsMax, optional: true })
  priceCents?: number;
}

/** The result of a manual change of a toy's stock or price, or of its removal. A retry receives the same report. */
export class ToyCorrectionReport {
  @MessageProperty(StockItem)
  before!: StockItem;

  @MessageProperty(StockItem, { optional: true, description: 'absent if the toy was removed' })
  after?: StockItem;

  @FlagProperty({ description: 'true if an earlier request with this key already made the change' })
  replayed!: boolean;

  @FlagProperty({
    description:
      "true for the store's first correction or first delivery, which raises the version of the catalog's log",
  })
  endedRollback!: boolean;
}
