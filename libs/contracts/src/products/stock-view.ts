import { IntegerProperty, ListProperty, ProductNameProperty } from '../validation/property.js';

import { priceCentsMax } from '../money/price.js';

import { ProductDetails } from './product-details.js';
import { productsMax } from './product-view.js';

/** One product as the catalog stores it. */
export class StockItem extends ProductDetails {
  @ProductNameProperty()
  name!: string;

  @IntegerProperty({ max: priceCentsMax, example: 2599 })
  priceCents!: number;

  @IntegerProperty({ example: 100 })
  quantity!: number;
}

/**
 * The response to the internal `GET /products/:name`: a product and its version `(epoch, sequence)`, read atomically.
 * The epoch increases each time the catalog starts, and the sequence with every applied command.
 */
export class StockView extends StockItem {
  @IntegerProperty({ example: 4 })
  epoch!: number;

  @IntegerProperty({ example: 1207 })
  sequence!: number;
}

/** The response to the internal `GET /products`: products in catalog order, all read at the same version. */
export class StockList {
  @ListProperty(StockItem, { countMax: productsMax })
  products!: StockItem[];

  /** The number of products on all pages. Present only if a page was requested. */
  @IntegerProperty({ example: 10_000, optional: true })
  total?: number;

  @IntegerProperty({ example: 4 })
  epoch!: number;

  @IntegerProperty({ example: 1207 })
  sequence!: number;
}
