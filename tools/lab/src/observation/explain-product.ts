import { parseProductName } from '@toystore/contracts';
import { LabError, messageOf } from '../lab-error.js';
import type { SupervisedService } from '../supervision/supervisor.js';
import type { ServicePeer } from './service-peers.js';

/** A group of past requests for the product at one frontend that had the same outcome for the same reason. */
export interface PastRequests {
  /** How the cache handled the requests: `hit`, `miss`, `bypass` or `error`. */
  readonly outcome: string;
  /** One sentence that explains why these requests were cache hits, misses, bypasses or errors. */
  readonly because: string;
  readonly count: number;
  readonly lastAgoMs: number;
}

/** The state of one product in a frontend's cache, as that frontend reports it. */
export type FrontendExplanation = { readonly name: string } & (
  | {
      readonly kind: 'explained';
      /** How the cache would serve a request now, e.g. `hit`, `load`, `join` (share a load) or `pass` (bypass). */
      readonly wouldServe: string;
      /** The version of the cached entry as `epoch.sequence`, or null if the product is not cached. */
      readonly version: string | null;
      readonly ageMs: number | null;
      /** The remaining time of the lease, or 0 if there is no valid lease. */
      readonly leaseRemainingMs: number;
      /** One sentence that explains why a request would be served as `wouldServe` predicts. */
      readonly because: string;
      /** The earlier requests for the product, grouped by cache outcome and reason, most recent first. */
      readonly pastRequests: readonly PastRequests[];
    }
  | { readonly kind: 'silent'; readonly why: string }
);

/** The result of `lab explain`: how each frontend's cache would serve one product. */
export interface ExplainReport {
  readonly product: string;
  readonly frontends: readonly FrontendExplanation[];
}

const deadlineMs = 2_000;

/** Validates a product name and returns it in the store's normalized form. */
export function requireProductName(text: string): string {
  const name = parseProductName(text);
  if (name === undefined) throw new LabError('invalid-command', `'${text}' is not a valid product name.`);
  return name;
}

/** Queries how a frontend's cache would serve `product`, without changing even its LRU order. Never rejects. */
export async function explainAt(
  { name, state }: SupervisedService,
  { internal }: ServicePeer,
  product: string,
): Promise<FrontendExplanation> {
  if (state !== 'running') return { name, kind: 'silent', why: `it is ${state}` };
  try {
    const { status, body } = await internal.request({
      method: 'GET',
      path: `/cache/explain/products/${encodeURIComponent(product)}`,
      deadlineMs,
    });
    const text = body.toString('utf8');
    if (status !== 200) return { name, kind: 'silent', why: `it responded with ${status} ${text.slice(0, 200)}` };
    return { name, kind: 'explained', ...readExplanation(JSON.parse(text) as Readonly<Record<string, unknown>>) };
  } catch (error) {
    return { name, kind: 'silent', why: messageOf(error) };
  }
}

function readExplanation(fields: Readonly<Record<string, unknown>>) {
  const version = fields['version'] as { readonly epoch: number; readonly sequence: number } | undefined;
  return {
    wouldServe: String(fields['wouldServe']),
    version: version === undefined ? null : `${version.epoch}.${version.sequence}`,
    ageMs: typeof fields['ageMs'] === 'number' ? Math.round(fields['ageMs']) : null,
    leaseRemainingMs: Math.round(Number(fields['leaseRemainingMs'] ?? 0)),
    because: String(fields['because']),
    pastRequests: Array.isArray(fields['pastRequests']) ? fields['pastRequests'].map(readPastRequests) : [],
  };
}

function readPastRequests(fields: Readonly<Record<string, unknown>>): PastRequests {
  return {
    outcome: String(fields['outcome']),
    because: String(fields['because']),
    count: Number(fields['count']),
    lastAgoMs: Math.round(Number(fields['lastAgoMs'])),
  };
}
