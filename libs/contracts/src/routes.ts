/**
 * The paths of the frontend's public listener, as router patterns.
 *
 * Public responses are wrapped in `{"data": …}`, whereas the internal routes below return the message unwrapped. Both
 * report errors as problem details.
 */
export const publicRoutes = {
  products: '/products',
  product: '/products/:name',
  orders: '/orders',
  order: '/orders/:number',
  store: '/store',
  live: '/health/live',
  ready: '/health/ready',
  metrics: '/metrics',
  docs: '/docs',
  lab: '/lab',
  cluster: '/lab/cluster',
  explain: '/lab/explain/:name',
} as const;

/** The routes of the catalog's internal listener. */
export const catalogRoutes = {
  products: '/products',
  product: '/products/:name',
  store: '/store',
  debits: '/debits',
  sessions: '/tills',
  logVersion: '/log-version',
  sales: '/sales',
  toys: '/toys',
  corrections: '/toys/corrections',
  subscribers: '/subscribers',
  heartbeat: '/subscribers/:id/heartbeat',
  audit: '/audit',
  auditCapture: '/audit/capture',
  auditCopy: '/audit/copy',
  auditSettings: '/audit/settings',
  auditState: '/audit/state',
} as const;

/** The routes of an order replica's internal listener. `LeaderModule` adds `/leader/*` and `/raft/*`. */
export const orderRoutes = {
  orders: '/orders',
  order: '/orders/:number',
  audit: '/audit',
  auditCapture: '/audit/capture',
  auditState: '/audit/state',
  hold: '/audit/hold',
} as const;

/** The routes of the frontend's internal listener. */
export const frontendRoutes = {
  cacheEntry: '/cache/:collection/:key',
  auditSettings: '/audit/settings',
} as const;

/** The internal routes that exist only in a process that was started with fault injection. */
export const faultRoutes = {
  faults: '/faults',
} as const;

/** Returns the path of a page of products. Page numbers start at 1. */
export const productsPagePath = (page: number): string => `/products?page=${page}`;

const pageNumber = /^[1-9][0-9]{0,5}$/;

/** Parses the `page` query parameter. Returns `undefined` if it is not a valid page number. */
export function parsePage(raw: unknown): number | undefined {
  return typeof raw === 'string' && pageNumber.test(raw) ? Number(raw) : undefined;
}

export function namesNextPage(link: unknown): boolean {
  return /<[^>]*>; rel="next"/.test(String(link));
}

/** Returns the path of one product. The name is percent-encoded, so it may contain any character. */
export const productPath = (name: string): string => `/products/${encodeURIComponent(name)}`;

/** Returns the path at which the frontend explains how its cache serves one product. */
export const explainPath = (name: string): string => `/lab/explain/${encodeURIComponent(name)}`;

/** The path at which the lab (the local process supervisor) accepts commands. */
export const labCommandsPath = '/commands';

/**
 * Returns the path of the lab page for a user who is allowed to control the lab. The URL fragment contains the port of
 * the lab's local control endpoint and its token. Browsers do not send the fragment to any server.
 */
export const labPagePath = ({ controlPort, token }: { readonly controlPort: number; readonly token: string }): string =>
  `/lab#lab=${controlPort},${token}`;

export const orderPath = (number: number): string => `/orders/${number}`;

/** Returns the path that lists the committed orders with a number greater than `after`. Pass −1 for all orders. */
export const ordersAfterPath = (after: number): string => `/orders?after=${after}`;

/** The names of the headers that the processes exchange, in lower case as Node.js reports them. */
export const headerNames = {
  /** The key with which a client identifies one order across retries. */
  idempotencyKey: 'idempotency-key',
  /** Present and `true` if the response is a replay of an earlier response for the same key. */
  idempotencyReplayed: 'idempotency-replayed',
  /** The highest cost that an order accepts, as a decimal amount. */
  maxCost: 'max-cost',
  /** The highest unit price that each order of a batch of sales accepts, in cents. */
  maxPrices: 'max-prices',
  /** The time that remained until the caller's deadline when it sent the call, in ms. */
  deadlineMs: 'deadline-ms',
  /** Identifies a client session in the logs. */
  sessionId: 'session-id',
  /**
   * A catalog version. The response to an order contains the version after the sale. A read that sends this header
   * never receives older data.
   */
  minCatalogSeq: 'min-catalog-seq',
} as const;

const catalogVersion = /^[0-9]{1,15};[0-9]{1,15}$/;

/**
 * Validates the `Min-Catalog-Seq` header of a response, `<epoch>;<sequence>`, and returns it unchanged. Returns
 * `undefined` if it is missing or malformed.
 */
export function catalogVersionOf(raw: unknown): string | undefined {
  return typeof raw === 'string' && catalogVersion.test(raw) ? raw : undefined;
}

const wholeNumber = /^[0-9]{1,9}$/;

/** The maximum deadline in ms. Longer deadlines are reduced to this value. */
export const deadlineMsMax = 60_000;

/** Reads a `Deadline-Ms` header; `undefined` when it is missing or not a whole number of milliseconds. */
export function parseDeadlineMs(raw: unknown): number | undefined {
  return typeof raw === 'string' && wholeNumber.test(raw) ? Math.min(Number(raw), deadlineMsMax) : undefined;
}
