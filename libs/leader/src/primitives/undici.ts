// Loading undici's entry point installs its dispatcher behind the application's `fetch`, in a global property that
// cannot be deleted. The modules below change nothing global.
import type * as undici from 'undici/index.js';
// @ts-expect-error: undici declares types only for its entry point.
import request from 'undici/lib/api/api-request.js';
// @ts-expect-error: undici declares types only for its entry point.
import untypedBuildConnector from 'undici/lib/core/connect.js';
// @ts-expect-error: undici declares types only for its entry point.
import BareAgent from 'undici/lib/dispatcher/agent.js';
// @ts-expect-error: undici declares types only for its entry point.
import BareClient from 'undici/lib/dispatcher/client.js';
// @ts-expect-error: undici declares types only for its entry point.
import BarePool from 'undici/lib/dispatcher/pool.js';

export type { Dispatcher } from 'undici/index.js';

export type Connector = undici.buildConnector.connector;
export const buildConnector: typeof undici.buildConnector = untypedBuildConnector;

// The entry point is also what adds `request`, `stream`, `pipeline`, `connect` and `upgrade` to the dispatchers. These
// subclasses have only `request`, whatever their types say.

export class Agent extends (BareAgent as typeof undici.Agent) {
  override request: undici.Dispatcher['request'] = request;
}

export class Client extends (BareClient as typeof undici.Client) {
  override request: undici.Dispatcher['request'] = request;
}

export class Pool extends (BarePool as typeof undici.Pool) {
  override request: undici.Dispatcher['request'] = request;
}
