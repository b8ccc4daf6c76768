import { checkLinearizable } from '@quorumkit/raft/testing';
import type { Breach } from '@toystore/simulate/campaign/campaign';
import type { Body } from './packet.js';
import { keyMissing, preconditionFailed, rejectionCodes, register } from './register.js';
import { explainStaleRead, labelsOf, describeStaleRead, type StaleRead } from './stale-read.js';

export interface Call {
  readonly client: string;
  readonly node: string;
  readonly request: Body;
  readonly msgId: number;
  readonly sentMs: number;
  /** The response, if any. Its sender `from` differs from the addressed `node` if the request was forwarded. */
  response?: { readonly body: Body; readonly atMs: number; readonly from: string };
}

export interface HistoryBreach extends Breach {
  readonly staleRead?: StaleRead;
}

const callsShown = 8;

/**
 * `answered` reveals the key's state. `refused` had no effect. `unknown` may take effect at any later time, or never.
 */
export function outcomeOf({ request: { type }, response }: Call): 'answered' | 'refused' | 'unknown' {
  if (response === undefined) return 'unknown';
  if (response.body['type'] !== 'error') return 'answered';
  const { code } = response.body;
  if (code === keyMissing) return type === 'write' ? 'refused' : 'answered';
  if (code === preconditionFailed) return type === 'cas' ? 'answered' : 'refused';
  return rejectionCodes.includes(code) ? 'refused' : 'unknown';
}

export function checkHistory(calls: readonly Call[]): HistoryBreach | undefined {
  const operations = calls.flatMap((call, client) => {
    const outcome = outcomeOf(call);
    const { request: input, sentMs: invoked } = call;
    if (outcome === 'refused' || (outcome === 'unknown' && input['type'] === 'read')) return [];
    const response = outcome === 'answered' ? call.response : undefined;
    // Each call is modelled as a separate client, because a call that timed out overlaps with the next one.
    return [{ client, key: String(input['key']), input, invoked, returned: response?.atMs, output: response?.body }];
  });
  const verdict = checkLinearizable(register, operations, { configurationsMax: 2_000_000 });
  if (verdict.kind === 'linearizable') return undefined;
  const culprit = verdict.kind === 'violation' ? calls[verdict.operation.client] : undefined;
  if (culprit?.response === undefined) {
    return { promise: 'Checkable', detail: `the operations on key ${verdict.key} have too many possible orders` };
  }
  const { atMs, body } = culprit.response;
  const staleRead = explainStaleRead(culprit, calls);
  if (staleRead !== undefined) {
    const labels = labelsOf(staleRead);
    const proof = calls.filter((call) => labels.has(call)).map((call) => describeCall(call, labels.get(call)));
    return { promise: 'Linearizability', detail: [describeStaleRead(staleRead), ...proof].join('\n'), atMs, staleRead };
  }
  const earlier = calls.filter(
    (call) => call !== culprit && call.request['key'] === culprit.request['key'] && call.sentMs <= atMs,
  );
  const seen = body['value'] ?? culprit.request['from'];
  const relevant = new Set([
    earlier.find(({ request }) => seen !== undefined && (request['value'] ?? request['to']) === seen),
    earlier.findLast(({ response }) => response?.body['type'] === 'write_ok' || response?.body['type'] === 'cas_ok'),
    ...earlier.filter((call) => outcomeOf(call) === 'answered').slice(-callsShown),
  ]);
  const lines = earlier.filter((call) => relevant.has(call)).map((call) => describeCall(call));
  const detail = [
    `no order of the operations on key ${verdict.key} explains`,
    describeCall(culprit),
    ...(lines.length > 0 ? ['after, among others,', ...lines] : []),
  ];
  return { promise: 'Linearizability', detail: detail.join('\n'), atMs };
}

export function describeCall({ client, node, request, sentMs, response }: Call, label?: string): string {
  const mark = label === undefined ? '' : `  <-- ${label}`;
  const { type, value, from, to } = request;
  const requested = type === 'read' ? 'read' : type === 'write' ? `write ${value}` : `cas ${from} to ${to}`;
  const start = `  ${client} calls ${node} at ${sentMs.toFixed(0)} ms: ${requested}`;
  if (response === undefined) return `${start} → no response${mark}`;
  const { body, atMs } = response;
  const got =
    body['type'] === 'error'
      ? `error ${JSON.stringify(body['code']) ?? 'without a code'} ${JSON.stringify(body['text'] ?? '')}`
      : type === 'read'
        ? JSON.stringify(body['value'] ?? null)
        : 'ok';
  return `${start} → ${got.slice(0, 60)} at ${atMs.toFixed(0)} ms${mark}`;
}
