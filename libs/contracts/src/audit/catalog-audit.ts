import { productsMax, removedProductsMax } from '../products/product-view.js';
import {
  FlagProperty,
  HexProperty,
  IntegerProperty,
  ListProperty,
  ProductNameProperty,
} from '../validation/property.js';

/** The stock accounting of one product: `initial + restocked + adjusted − sold = current ≥ 0`. */
export class ProductAudit {
  @ProductNameProperty()
  name!: string;

  @IntegerProperty()
  initial!: number;

  @IntegerProperty()
  restocked!: number;

  @IntegerProperty()
  sold!: number;

  @IntegerProperty({ min: Number.MIN_SAFE_INTEGER, description: 'negative only when an invariant is broken' })
  current!: number;

  @IntegerProperty({ min: Number.MIN_SAFE_INTEGER, optional: true, description: 'net units added by corrections' })
  adjusted?: number;

  @FlagProperty({ optional: true, description: 'the product was removed, and is listed to account for its orders' })
  removed?: boolean;
}

/** The response to the catalog's `GET /audit`. */
export class CatalogAudit {
  @IntegerProperty()
  epoch!: number;

  @IntegerProperty()
  sequence!: number;

  @ListProperty(ProductAudit, { countMax: productsMax + removedProductsMax })
  products!: ProductAudit[];

  @IntegerProperty({ description: 'number of debits that resulted in a sale' })
  soldDebits!: number;

  @HexProperty({ digits: 16 })
  soldDigest!: string;
}
