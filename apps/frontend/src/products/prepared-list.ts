import type { ProductList, ProductView, StockList } from '@toystore/contracts';
import { entityTag } from './entity-tag.js';
import { productView } from './product-mapping.js';

/** One version of the list of toys, or of one page of it. All its readers share this object. */
export interface PreparedList {
  /** The response's body. */
  readonly json: Buffer;
  readonly etag: string;
  /** The number of toys on all pages. Undefined for the whole list. */
  readonly total: number | undefined;
}

export function prepareList(list: StockList): PreparedList {
  const json = Buffer.from(JSON.stringify({ data: list.products.map(productView) } satisfies ProductList));
  return { json, etag: entityTag(list, json), total: list.total };
}

const unreadBodies = new WeakMap<object, Buffer>();

/**
 * Returns the body for one request. An interceptor that uses its `data` receives a copy, which it may change without
 * affecting other requests.
 */
export function bodyOf({ json }: PreparedList): ProductList {
  let data: ProductView[];
  const body = {
    get data(): ProductView[] {
      if (unreadBodies.delete(body)) ({ data } = JSON.parse(json.toString()) as ProductList);
      return data;
    },
    set data(replacement: ProductView[]) {
      unreadBodies.delete(body);
      data = replacement;
    },
  };
  unreadBodies.set(body, json);
  return body;
}

/** Returns the shared JSON of a result of `bodyOf`, unless an interceptor may have changed that result. */
export function sharedJsonOf(body: object): Buffer | undefined {
  const json = unreadBodies.get(body);
  return json !== undefined && Object.keys(body).join() === 'data' ? json : undefined;
}
