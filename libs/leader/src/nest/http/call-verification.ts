import { HttpException, Injectable } from '@nestjs/common';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import { hasToken } from '../../wire/signing/call-tokens.js';
import { secretHeader, withSecret } from '../../wire/signing/secret-header.js';
import { splitMemberUrl } from '../../primitives/member-rules.js';
import type { HostedGroup } from '../hosting/hosted-group.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { type MemberCall, groupNamedIn } from './member-call.js';
import { problemDetails } from './problem-details.js';

const realm = 'Quorumkit realm="leader"';

type Verifier = CallAuthenticator & Required<Pick<CallAuthenticator, 'verify'>>;

/** The call failed authentication and was not executed. HTTP 401. */
export class UnverifiedCallError extends HttpException {
  readonly wwwAuthenticate: string;
  /** Whether the authenticator supplied a challenge, which contains what the caller needs to sign the call again. */
  readonly isChallenge: boolean;

  constructor(cause: unknown) {
    super(problemDetails(401, 'The call could not be verified; nothing was done.'), 401, { cause });
    const { wwwAuthenticate } = (cause ?? {}) as { readonly wwwAuthenticate?: string };
    this.isChallenge = wwwAuthenticate !== undefined;
    this.wwwAuthenticate = wwwAuthenticate ?? realm;
  }
}

/** Authenticates calls to this package's routes, as far as the groups' authenticators are able to verify them. */
@Injectable()
export class CallVerification {
  /**
   * The error of each request that failed authentication. A second check of the request reuses it, because an
   * authenticator that detects replays must not see the same request twice.
   */
  private readonly rejected = new WeakMap<object, HttpException>();

  constructor(private readonly groups: LeaderGroups) {}

  /** Whether any group's authenticator has a `verify` method. If not, only the application's guards check calls. */
  get isPossible(): boolean {
    return verifiersIn(this.groups.all).length > 0;
  }

  /** Returns whether verifying the call requires the raw bytes of its body. */
  needsBody(call: MemberCall): boolean {
    return this.verifiersOf(call).some(({ verifiesBody }) => verifiesBody !== false);
  }

  /**
   * Verifies a call.
   *
   * @param message - The Node request.
   * @param body - The raw body. It can be any value if no authenticator verifies the body.
   * @returns `verified`, the exception with which to reject the call, or `unjudged` if no authenticator applies to it.
   */
  judge(message: object, call: MemberCall, body: Uint8Array): 'verified' | 'unjudged' | HttpException {
    const verifiers = this.verifiersOf(call);
    if (verifiers.length === 0) return 'unjudged';
    const known = this.rejected.get(message);
    if (known !== undefined) return known;
    const { method } = call;
    const headers = withSecret(call.headers, message);
    const { tokens = [] } = this.groups.find(call.params?.group ?? groupNamedIn(call.query, call.body)) ?? {};
    const isForThisProcess = hasToken(headers[secretHeader], tokens);
    if (isForThisProcess === true) return 'verified';
    // The challenge makes the caller read the call IDs again, whatever the application's guards would respond.
    if (isForThisProcess === false) return new UnverifiedCallError({ wwwAuthenticate: realm });
    let rejection: HttpException | undefined;
    for (const verifier of verifiers)
      for (const path of this.pathsOf(call)) {
        try {
          verifier.verify({ method, path, headers, body });
          return 'verified';
        } catch (cause) {
          rejection ??= cause instanceof HttpException ? cause : new UnverifiedCallError(cause);
        }
      }
    this.rejected.set(message, rejection as HttpException);
    return rejection as HttpException;
  }

  /**
   * Returns the authenticators that may accept the call. A Raft message needs that of the group in its path. Other
   * calls may also use that of the first configured group, which represents the whole process.
   */
  private verifiersOf({ params, query, body }: MemberCall): readonly Verifier[] {
    const first = this.groups.all[0];
    if (params?.group !== undefined) return verifiersIn([this.groups.find(params.group) ?? first]);
    return verifiersIn([this.groups.find(groupNamedIn(query, body)), first]);
  }

  /**
   * Returns the paths that the caller may have signed. If a proxy strips a path prefix, the request target differs from
   * the one that the caller sent.
   */
  private pathsOf({ originalUrl, url }: MemberCall): Iterable<string> {
    const target = originalUrl ?? url;
    const { basePath } = this.groups;
    const route = target.startsWith(`${basePath}/`) ? target.slice(basePath.length) : target;
    const atCaller = this.groups.all.map(({ config }) => {
      const { path } = splitMemberUrl(config.self.url);
      return target.startsWith(`${path}/`) ? target : path + route;
    });
    return new Set([...atCaller, target]);
  }
}

function verifiersIn(groups: readonly (HostedGroup | undefined)[]): readonly Verifier[] {
  const verifiers = groups.flatMap((group) => {
    const auth = group?.config.auth;
    return auth === undefined || auth === 'none' || auth.verify === undefined ? [] : [auth as Verifier];
  });
  return [...new Set(verifiers)];
}
