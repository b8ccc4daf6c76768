import { MessageProperty, TextProperty } from '../validation/property.js';

/** The settings that apply to all products and orders of the store. */
export class StoreView {
  @TextProperty({ lengthMin: 3, lengthMax: 3, description: 'ISO 4217 code of every price and cost', example: 'USD' })
  currency!: string;
}

/** The response to `GET /store` on the public port. */
export class StoreAnswer {
  @MessageProperty(StoreView)
  data!: StoreView;
}

/** The response to the catalog's internal `GET /store`. */
export class StoredCurrency {
  @TextProperty({ lengthMin: 3, lengthMax: 3, optional: true, description: 'absent if the catalog has stored none' })
  currency?: string;
}
