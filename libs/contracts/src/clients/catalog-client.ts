import { CatalogAudit } from '../audit/catalog-audit.js';
import { type DebitBatch, type DebitResult, DebitResults } from '../debits/debit.js';
import { StoredCurrency } from '../products/store-view.js';
import { StockList, StockView } from '../products/stock-view.js';
import { type ToyCorrection, ToyCorrectionReport } from '../products/toy-correction.js';
import { ToyImportReport } from '../products/toy-list.js';
import type { ToyListOptions } from '../products/toy-list-options.js';
import { type MaxPrices, writeMaxPrices } from '../sales/max-prices.js';
import { type SaleResult, SaleResults, type SalesBatch, SessionView } from '../sales/sale.js';
import { catalogRoutes, catalogVersionOf, headerNames, productPath, productsPagePath } from '../routes.js';
import type { HttpTransport } from '../transport/http-transport.js';
import { UnexpectedAnswerError } from '../transport/transport-error.js';

import {
  integerMember,
  readMessage,
  readProblem,
  textMember,
  type Unavailable,
  unavailableOrThrow,
} from './read-response.js';
import { type CallOptions, CallSender } from './call-sender.js';

export type StockResult =
  | { readonly kind: 'stock'; readonly stock: StockView }
  | {
      readonly kind: 'absent';
      readonly epoch: number;
      readonly sequence: number;
      /** The name of an existing product that the caller may have meant. */
      readonly similar?: string | undefined;
    }
  | Unavailable;

export interface ListCallOptions extends CallOptions {
  /** The page number, starting at 1. By default, all products are returned in one response. */
  readonly page?: number;
  /** The `tag` of an earlier result for the same page. The result is `unchanged` if that list is still current. */
  readonly knownTag?: string;
}

export type StockListResult =
  | {
      readonly kind: 'stock_list';
      readonly list: StockList;
      /** The list's ETag, for `knownTag`. */
      readonly tag?: string | undefined;
    }
  | { readonly kind: 'unchanged' }
  | Unavailable;

export type CurrencyResult = ({ readonly kind: 'currency' } & StoredCurrency) | Unavailable;

export type DebitBatchResult =
  | {
      readonly kind: 'results';
      readonly results: readonly DebitResult[];
      /** The version of the catalog's data after the batch of stock deductions, as `<epoch>;<sequence>`. */
      readonly version?: string | undefined;
    }
  /** The catalog has seen a higher term, so the caller is no longer the leader. Nothing was changed. */
  | { readonly kind: 'stale_term'; readonly term: number }
  | Unavailable;

/** The result of `openSession`. `till` is the name of a sales session in messages and stored data. */
export type SessionResult =
  | {
      readonly kind: 'till';
      readonly till: SessionView;
      /** The version of the catalog's data. It already reflects all the earlier sales that `till` lists. */
      readonly version?: string | undefined;
    }
  | { readonly kind: 'stale_term'; readonly term: number }
  | Unavailable;

export type LogVersionResult =
  | { readonly kind: 'raised' }
  /** A catalog replica does not support the log format version. `detail` names the replica. Nothing was changed. */
  | { readonly kind: 'refused'; readonly detail: string }
  | Unavailable;

export interface SalesCallOptions extends CallOptions {
  /** The catalog refuses each order whose toy is dearer than its entry. */
  readonly maxPrices?: MaxPrices;
}

export type SalesBatchResult =
  | {
      readonly kind: 'results';
      readonly results: readonly SaleResult[];
      /** The version of the catalog's data after this batch of sales. */
      readonly version?: string | undefined;
    }
  /** A later `openSession` call, possibly a duplicate, replaced the session that `sell` used. Nothing was changed. */
  | { readonly kind: 'till_closed' }
  | { readonly kind: 'stale_term'; readonly term: number }
  | Unavailable;

export type ToyImportResult =
  | { readonly kind: 'report'; readonly report: ToyImportReport }
  /** The catalog rejected the imported toy list. Nothing was changed. */
  | { readonly kind: 'refused'; readonly detail: string }
  | Unavailable;

/**
 * The maximum length of an import's query string. It leaves room for the path, because the services accept request
 * targets of up to 4,096 characters.
 */
const importQueryLengthMax = 4_000;
const optionsTooLong =
  'The import options are too long; nothing was changed. Use --ignore-others, patterns with *, or column numbers such as "#3".';

export type ToyListResult = { readonly kind: 'list'; readonly list: string } | Unavailable;

export interface ToyImportOptions extends CallOptions {
  /** Set to false for a dry run, which only reports what would change. */
  readonly apply: boolean;
  /** The character encoding of the list. Default UTF-8. */
  readonly encoding?: string | undefined;
  /** Options that control how the list is read. */
  readonly listOptions?: ToyListOptions | undefined;
}

export type ToyCorrectionResult =
  | { readonly kind: 'corrected'; readonly report: ToyCorrectionReport }
  /** The toy is not in the catalog, the request cannot be applied, or a catalog may not support the change. */
  | { readonly kind: 'unknown_product' | 'rejected' | 'unsupported'; readonly detail: string }
  /** The change to the toy may have been applied. Retry with the same idempotency key. */
  | { readonly kind: 'outcome_unknown'; readonly detail: string }
  | Unavailable;

export type CatalogAuditResult = { readonly kind: 'audit'; readonly audit: CatalogAudit } | Unavailable;

/**
 * A client for the catalog's internal API.
 *
 * The order leader sells in a session: it calls `openSession` once, and then `sell` for each batch of orders. Messages
 * and results call that session a `till`. `debit` only completes orders that release 0.1.0 left open in its log.
 *
 * Every method rejects with a `TransportError` if it receives no usable response. The error's `definite` property is
 * true if the call, such as a sale, was certainly not executed. Sales and debits are always safe to retry.
 */
export class CatalogClient {
  private readonly sender: CallSender;

  constructor(transport: HttpTransport) {
    this.sender = new CallSender(transport, 'catalog');
  }

  /**
   * Reads the stock of one product, with its version. An `absent` result also has a version, so that a cache can order
   * it relative to invalidations.
   */
  async getProduct(name: string, options: CallOptions = {}): Promise<StockResult> {
    const { response, target } = await this.sender.get(productPath(name), options);
    if (response.status === 200) return { kind: 'stock', stock: readMessage(StockView, response, target) };
    const problem = readProblem(response);
    if (problem.code === 'unknown-product') {
      return {
        kind: 'absent',
        epoch: integerMember(problem, 'epoch', 0),
        sequence: integerMember(problem, 'sequence', 0),
        similar: textMember(problem, 'similar'),
      };
    }
    return unavailableOrThrow(problem, target);
  }

  /**
   * Lists products in catalog order, all read at the same version. With `page`, it returns that page and the total
   * number of products.
   */
  async listProducts({ page, knownTag, ...options }: ListCallOptions = {}): Promise<StockListResult> {
    const path = page === undefined ? catalogRoutes.products : productsPagePath(page);
    const headers = { ...options.headers, ...(knownTag !== undefined && { 'if-none-match': knownTag }) };
    const { response, target } = await this.sender.get(path, { ...options, headers });
    if (response.status === 304 && knownTag !== undefined) return { kind: 'unchanged' };
    if (response.status === 200) {
      const { etag } = response.headers;
      const tag = typeof etag === 'string' ? etag : undefined;
      return { kind: 'stock_list', list: readMessage(StockList, response, target), tag };
    }
    return unavailableOrThrow(readProblem(response), target);
  }

  async getCurrency(options: CallOptions = {}): Promise<CurrencyResult> {
    const { response, target } = await this.sender.get(catalogRoutes.store, options);
    if (response.status === 200) return { kind: 'currency', ...readMessage(StoredCurrency, response, target) };
    return unavailableOrThrow(readProblem(response), target);
  }

  /**
   * Deducts stock for each item (debit) of the batch, and returns their results in order. A debit that was already
   * executed returns its recorded outcome.
   */
  async debit(batch: DebitBatch, options: CallOptions = {}): Promise<DebitBatchResult> {
    const { response, target } = await this.sender.post(catalogRoutes.debits, batch, options);
    if (response.status === 200) {
      const { results } = readMessage(DebitResults, response, target);
      const matches =
        results.length === batch.debits.length &&
        results.every(({ intent }, offset) => intent === batch.debits[offset]?.intent);
      const version = catalogVersionOf(response.headers[headerNames.minCatalogSeq]);
      if (matches) return { kind: 'results', results, version };
      throw new UnexpectedAnswerError(target, {
        status: 200,
        reason: 'its results do not match the batch',
        definite: false,
      });
    }
    const problem = readProblem(response);
    if (problem.status === 412) return { kind: 'stale_term', term: integerMember(problem, 'term', batch.term + 1) };
    return unavailableOrThrow(problem, target);
  }

  /** Opens the session that an order leader needs for `sell`. A retry is safe: only the latest session is valid. */
  async openSession(term: number, options: CallOptions = {}): Promise<SessionResult> {
    const { response, target } = await this.sender.post(catalogRoutes.sessions, { term }, options);
    if (response.status === 200) {
      const version = catalogVersionOf(response.headers[headerNames.minCatalogSeq]);
      return { kind: 'till', till: readMessage(SessionView, response, target), version };
    }
    const problem = readProblem(response);
    if (problem.status === 412) return { kind: 'stale_term', term: integerMember(problem, 'term', term + 1) };
    return unavailableOrThrow(problem, target);
  }

  /**
   * Allows entries of `version` in the catalog's log, provided that every catalog supports that version. It is always
   * safe to retry.
   */
  async raiseLogVersion(version: number, options: CallOptions = {}): Promise<LogVersionResult> {
    const { response, target } = await this.sender.post(catalogRoutes.logVersion, { version }, options);
    if (response.status === 204) return { kind: 'raised' };
    const problem = readProblem(response);
    if (problem.status === 501) return { kind: 'refused', detail: problem.detail };
    return unavailableOrThrow(problem, target);
  }

  /**
   * Deducts the stock for a batch of orders that the caller has not logged yet. If the batch is a retry, the catalog
   * returns the outcomes that it recorded the first time.
   */
  async sell(batch: SalesBatch, options: SalesCallOptions = {}): Promise<SalesBatchResult> {
    const headers = { ...options.headers, ...writeMaxPrices(options.maxPrices ?? []) };
    const { response, target } = await this.sender.post(catalogRoutes.sales, batch, { ...options, headers });
    if (response.status === 200) {
      const { results } = readMessage(SaleResults, response, target);
      const version = catalogVersionOf(response.headers[headerNames.minCatalogSeq]);
      if (results.length === batch.orders.length) return { kind: 'results', results, version };
      const reason = `it has ${results.length} results for ${batch.orders.length} orders`;
      throw new UnexpectedAnswerError(target, { status: 200, reason, definite: false });
    }
    const problem = readProblem(response);
    if (problem.status === 409) return { kind: 'till_closed' };
    if (problem.status === 412) return { kind: 'stale_term', term: integerMember(problem, 'term', batch.term + 1) };
    return unavailableOrThrow(problem, target);
  }

  /**
   * Imports a toy list (the bytes of a CSV file): adds its new toys, and updates the prices of existing ones. It is
   * always safe to retry.
   */
  async importToys(
    list: Uint8Array,
    { apply, encoding, listOptions = {}, ...options }: ToyImportOptions,
  ): Promise<ToyImportResult> {
    const query = new URLSearchParams({ apply: String(apply), ...(encoding !== undefined && { encoding }) });
    for (const [name, values] of Object.entries(listOptions)) for (const value of values) query.append(name, value);
    if (query.toString().length > importQueryLengthMax) return { kind: 'refused', detail: optionsTooLong };
    const { response, target } = await this.sender.post(`${catalogRoutes.toys}?${query.toString()}`, list, options);
    if (response.status === 200) return { kind: 'report', report: readMessage(ToyImportReport, response, target) };
    const problem = readProblem(response);
    if (problem.code === 'validation-failed') return { kind: 'refused', detail: problem.detail };
    return unavailableOrThrow(problem, target);
  }

  /** Exports all products as a toy list in CSV format. */
  async exportToys(options: CallOptions = {}): Promise<ToyListResult> {
    const { response, target } = await this.sender.get(catalogRoutes.toys, options);
    if (response.status === 200) return { kind: 'list', list: response.body.toString('utf8') };
    return unavailableOrThrow(readProblem(response), target);
  }

  /** Sets the stock or price of a toy, or removes it. A retry is safe only with the same `key`. */
  async correctToy(correction: ToyCorrection, options: CallOptions = {}): Promise<ToyCorrectionResult> {
    const { response, target } = await this.sender.post(catalogRoutes.corrections, correction, options);
    if (response.status === 200)
      return { kind: 'corrected', report: readMessage(ToyCorrectionReport, response, target) };
    const problem = readProblem(response);
    const { status, code, detail } = problem;
    if (code === 'unknown-product') return { kind: 'unknown_product', detail };
    if (code === 'validation-failed' || status === 409 || status === 422) return { kind: 'rejected', detail };
    if (status === 501) return { kind: 'unsupported', detail };
    if (status === 504) return { kind: 'outcome_unknown', detail };
    if (status === 421) return { kind: 'unavailable', detail, retryAfterMs: problem.retryAfterMs };
    return unavailableOrThrow(problem, target);
  }

  /** With `products: false`, the list of products is empty. */
  audit({
    products = true,
    ...options
  }: CallOptions & { readonly products?: boolean } = {}): Promise<CatalogAuditResult> {
    return this.readAudit(products ? catalogRoutes.audit : `${catalogRoutes.audit}?products=false`, options);
  }

  /**
   * Returns each product's initial, restocked, sold and current quantities from the local state of the called catalog
   * replica, whether or not it is the leader. A replica that is not the leader reports `epoch: 0`.
   */
  auditCopy(options: CallOptions = {}): Promise<CatalogAuditResult> {
    return this.readAudit(catalogRoutes.auditCopy, options);
  }

  private async readAudit(path: string, options: CallOptions): Promise<CatalogAuditResult> {
    const { response, target } = await this.sender.get(path, options);
    if (response.status === 200) return { kind: 'audit', audit: readMessage(CatalogAudit, response, target) };
    return unavailableOrThrow(readProblem(response), target);
  }
}
