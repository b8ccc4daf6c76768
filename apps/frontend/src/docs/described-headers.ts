import type { OpenAPIObject } from '@nestjs/swagger';

type Operation = NonNullable<OpenAPIObject['paths'][string]['get']>;
type ApiResponse = Extract<Operation['responses'][string], { readonly description: string }>;

interface DescribedHeader {
  readonly description: string;
  readonly type: 'string' | 'integer';
  /**
   * Whether the header can occur in a response, given the operation (such as `GET /orders/{number}`) and the status.
   */
  readonly isIn: (operation: string, status: number) => boolean;
}

const productReads = ['GET /products', 'GET /products/{name}'];
const isOkOrNotModified = (status: number): boolean => status === 200 || status === 304;
/** 408, 413 and 415 are sent before the handler reads the key. 502 comes from an error that does not carry the key. */
const statusesWithoutKey = [408, 413, 415, 502];

/** The API's response headers. Headers that every HTTP server sends are omitted. */
const responseHeaders: Readonly<Record<string, DescribedHeader>> = {
  'Idempotency-Key': {
    description: 'The idempotency key of the order. Send the same key to retry the order safely.',
    type: 'string',
    isIn: (operation, status) => operation === 'POST /orders' && !statusesWithoutKey.includes(status),
  },
  'Idempotency-Replayed': {
    description: '`true` if this response repeats the result of an earlier request with the same key',
    type: 'string',
    isIn: (operation, status) => operation === 'POST /orders' && status === 200,
  },
  'Min-Catalog-Seq': {
    description: 'Send this value with a product read that must reflect the order',
    type: 'string',
    isIn: (operation, status) => operation === 'POST /orders' && status === 200,
  },
  'Retry-After': {
    description: 'Seconds to wait before retrying',
    type: 'integer',
    isIn: (operation, status) => status === 429 || (status === 503 && operation !== 'GET /health/ready'),
  },
  ETag: {
    description: 'Send this value in `If-None-Match` to make a conditional request',
    type: 'string',
    isIn: (operation, status) => productReads.includes(operation) && isOkOrNotModified(status),
  },
  Link: {
    description: 'The URL of the next page, if there is one',
    type: 'string',
    isIn: (operation, status) => operation === 'GET /products' && status === 200,
  },
  'Cache-Status': {
    description: 'How the cache handled the request, for example as a hit or a miss (RFC 9211)',
    type: 'string',
    isIn: (operation, status) => operation === 'GET /products/{name}' && (isOkOrNotModified(status) || status === 404),
  },
  Age: {
    description: 'Seconds since the toy was read from the catalog',
    type: 'integer',
    isIn: (operation, status) => operation === 'GET /products/{name}' && isOkOrNotModified(status),
  },
};

const ifNoneMatch = {
  name: 'If-None-Match',
  in: 'header',
  required: false,
  description: 'The `ETag` of an earlier response. If it still matches, the response is 304 without a body.',
  schema: { type: 'string' },
} as const;

/** Adds the headers that several routes share to each request and response in which they can occur. */
export function describeHeaders({ paths }: OpenAPIObject): void {
  for (const [path, { get, post }] of Object.entries(paths)) {
    if (get !== undefined) describeResponseHeaders(get, `GET ${path}`);
    if (post !== undefined) describeResponseHeaders(post, `POST ${path}`);
    if (get !== undefined && productReads.includes(`GET ${path}`))
      get.parameters = [...(get.parameters ?? []), ifNoneMatch];
  }
}

function describeResponseHeaders({ responses }: Operation, operation: string): void {
  for (const [status, response] of Object.entries(responses)) {
    const headers = Object.entries(responseHeaders).flatMap(([name, { description, type, isIn }]) =>
      isIn(operation, Number(status)) ? [[name, { description, schema: { type } }]] : [],
    );
    if (headers.length > 0)
      (response as ApiResponse).headers = Object.fromEntries(headers) as NonNullable<ApiResponse['headers']>;
  }
}
