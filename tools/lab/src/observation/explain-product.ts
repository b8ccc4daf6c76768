import { parseProductName } from '@toystore/contracts';
import { LabError, messageOf } from '../lab-error.js';
import type { SupervisedService } from '../supervision/supervisor.js';
import type { ServicePeer } from './service-peers.js';

/** A group of past requests for the product at one frontend that had the same outcome for the same reason. */
export interface PastRequests {
  /** `hit`, `miss`, `bypass` or `error`. */
  readonly outcome: string;
  /** The reason for the outcome, in one sentence. */
  readonly because: string;
  readonly count: number;
  /** The time since the most recent of these requests. */
  readonly lastAgoMs: number;
}

/** The state of one product in a frontend's cache, as that frontend reports it. */
export type FrontendExplanation = { readonly name: string } & (
  | {
      readonly kind: 'explained';
      /** How a request would be served now: `hit`, `load`, `join`, `pass`, … */
      readonly wouldServe: string;
      /** The version of the cached entry as `epoch.sequence`, or null if the product is not cached. */
      readonly version: string | null;
      readonly ageMs: number | null;
      /** The remaining time of the lease, or 0 if there is no valid lease. */
      readonly leaseRemainingMs: number;
      /** The reason for `wouldServe`, in one sentence. */
      readonly because: string;
      /** The groups of past requests, most recent first. */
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

/** Queries one frontend. The query has no side effects, not even on the LRU order. Never rejects. */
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
