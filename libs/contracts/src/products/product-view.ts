import {
  IntegerProperty,
  ListProperty,
  MessageProperty,
  PriceProperty,
  ProductNameProperty,
} from '../validation/property.js';

import { ProductDetails } from './product-details.js';

export const productsMax = 10_000;

/**
 * The maximum number of removed products whose stock figures the catalog retains. Further removals are rejected.
 * Removed products do not count towards `productsMax`.
 */
export const removedProductsMax = 50_000;

export const productsPerPage = 1000;

/** A product as shoppers see it. */
export class ProductView extends ProductDetails {
  @ProductNameProperty()
  name!: string;

  @PriceProperty({ description: 'unit price, a decimal amount in the currency of `GET /store`', example: 25.99 })
  price!: number;

  @IntegerProperty({ description: 'number of items in stock', example: 100 })
  quantity!: number;
}

/** The response to `GET /products/:name` on the public port. */
export class ProductAnswer {
  @MessageProperty(ProductView)
  data!: ProductView;
}

/** The response to `GET /products` on the public port. The products are in catalog order. */
export class ProductList {
  @ListProperty(ProductView, { countMax: productsMax })
  data!: ProductView[];
}
