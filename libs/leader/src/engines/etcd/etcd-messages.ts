/** A key-value pair in etcd's JSON API. Keys and values are Base64-encoded in all requests and responses. */
export interface KeyValue {
  readonly key: string;
  readonly value?: string;
  readonly mod_revision: string;
}

export interface RangeResponse {
  readonly kvs?: readonly KeyValue[];
  /** Whether the range contains more keys than the request's `limit`. */
  readonly more?: boolean;
}

export interface TxnResponse {
  readonly header: { readonly revision: string };
  readonly succeeded?: boolean;
  readonly responses?: readonly { readonly response_range?: RangeResponse }[];
}

export function base64(value: string | Uint8Array): string {
  return Buffer.from(value as Uint8Array).toString('base64');
}

export function put(key: string, value: string | Uint8Array): object {
  return { request_put: { key, value: base64(value) } };
}
