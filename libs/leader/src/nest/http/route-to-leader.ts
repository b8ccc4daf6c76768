import { filter, firstValueFrom, of, timeout } from 'rxjs';
import type { Election, ElectionState } from '../../group/election/election.js';
import type { ServerSlowness } from '../../group/runtime/group-engine.js';
import { NoLeaderError } from '../../primitives/errors/leader-errors.js';
import { keepAliveDelayMs } from '../../primitives/keep-alive.js';
import { splitMemberUrl } from '../../primitives/member-rules.js';
import { Agent, Client, type Dispatcher } from '../../primitives/undici.js';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import type { ClientRequest } from './forwarded-headers.js';
import { toHttp } from './leader-error-response.js';
import type { MisroutedRequests } from './misrouted-requests.js';
import { colocatedHeader, isColocated, processSocketOf, socketHeaders } from './process-socket.js';

/**
 * The header that names the forwarding member. It prevents a loop between two members that each consider the other the
 * leader.
 */
const forwardedHeader = 'x-leader-forwarded-by';
/** How long a request waits for an election to end. */
const electionWaitMsMax = 2000;
/** How many calls to a slow log server may pass until a follower knows the new leader. */
const callsInElection = 5;

const newAgent = (): Agent => new Agent({ allowH2: false, connect: { keepAliveInitialDelay: keepAliveDelayMs } });
/** The global dispatcher is not used, because it may send requests and their credentials through an outbound proxy. */
let direct = newAgent();

/** Makes later requests use new connections, after one on this route was dead or led to another member. */
export function discardConnections({ dispatcher }: LeaderRoute): void {
  if (dispatcher !== direct) return;
  direct = newAgent();
  // Requests that already have their route are sent first, and `close` lets them finish.
  setImmediate(() => void dispatcher.close());
}

export interface ForwardingMember {
  readonly group: string;
  readonly auth: CallAuthenticator | 'none';
  readonly election: Pick<Election, 'state' | 'state$'>;
  /** Returns the leader's `bootId` if the leader is another process with this URL, such as a cluster worker. */
  readonly leaderBehindOwnUrl: () => string | undefined;
  /** Returns the path prefix of this application's routes. */
  readonly basePath: () => string;
  readonly slowness?: () => ServerSlowness | undefined;
  readonly misrouted: MisroutedRequests;
  readonly timeoutMs: number;
}

export interface LeaderRoute {
  readonly leader: string;
  readonly dispatcher: Dispatcher;
  readonly origin: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
}

/**
 * Determines the connection, path and headers with which to forward a request to the leader.
 *
 * @returns Undefined if this process is the leader.
 * @throws `HttpException` with status 421 or 503 if this process cannot forward the request to the leader.
 */
export async function routeToLeader(
  member: ForwardingMember,
  incoming: ClientRequest & { readonly originalUrl?: string },
): Promise<LeaderRoute | undefined> {
  const slowMs = callsInElection * (member.slowness?.()?.callMs ?? 0);
  const waitMs = Math.min(electionWaitMsMax + slowMs, member.timeoutMs);
  if (!namesLeader(member.election.state())) await elected(member.election, waitMs);
  const { id, leader, leaderUrl, role, term } = member.election.state();
  if (role === 'leader') return undefined;
  if (leader === undefined || leaderUrl === undefined)
    throw toHttp(new NoLeaderError(member.group, waitMs, { cause: member.slowness?.()?.description }));
  const path = incoming.originalUrl ?? incoming.url ?? '/';
  const headers = { [forwardedHeader]: id };

  // If the leader shares this process's URL (cluster workers on one port), use its IPC socket. Do so even for a request
  // that another member has forwarded, because that member can address only the URL, not a specific process.
  const process = incoming.headers[colocatedHeader] === undefined ? member.leaderBehindOwnUrl() : undefined;
  if (process !== undefined && (await isColocated(process))) {
    const origin = `http://${new URL(leaderUrl).host}`;
    const socketPath = processSocketOf(process);
    // Use one connection per request, so that a leader that shuts down has no idle connections to wait for.
    const dispatcher = new Client(origin, { connect: { socketPath }, pipelining: 0 });
    return { leader, dispatcher, origin, path, headers: { ...headers, ...socketHeaders(member.auth, socketPath) } };
  }

  const forwardedBy = incoming.headers[forwardedHeader];
  if (forwardedBy === undefined)
    return { leader, dispatcher: direct, ...targetOnLeader(leaderUrl, path, member.basePath()), headers };
  const place = { id, term, leader: { id: leader, url: leaderUrl } };
  const isAddressShared = process !== undefined || forwardedBy === id;
  throw isAddressShared ? member.misrouted.bySharedAddress(place) : member.misrouted.byOtherMember(place);
}

function namesLeader({ role, leaderUrl }: ElectionState): boolean {
  return role === 'leader' || leaderUrl !== undefined;
}

/** Resolves when a leader is known, or after `waitMs`. */
async function elected({ state$ }: ForwardingMember['election'], waitMs: number): Promise<void> {
  await firstValueFrom(state$.pipe(filter(namesLeader), timeout({ first: waitMs, with: () => of(undefined) })));
}

/**
 * Returns the origin and path of the request on the leader. All members run the same application, but its base path on
 * the leader may differ from the local one.
 */
function targetOnLeader(leaderUrl: string, given: string, basePath: string): { origin: string; path: string } {
  const { origin, path } = splitMemberUrl(leaderUrl);
  const isBelow = given === basePath || given.startsWith(`${basePath}/`);
  return { origin, path: isBelow ? path + given.slice(basePath.length) : given };
}
