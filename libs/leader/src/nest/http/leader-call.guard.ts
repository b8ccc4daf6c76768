import { type CanActivate, type ExecutionContext, HttpException, Injectable } from '@nestjs/common';
import { storedBody } from '../hosting/raw-body.js';
import { CallVerification, UnverifiedCallError } from './call-verification.js';
import type { MemberCall, MemberReply } from './member-call.js';

/**
 * Authenticates the calls to this package's routes that `VerifiedCalls` did not serve ahead of the application's
 * middleware. These are the calls from web pages and the calls that it could not verify.
 */
@Injectable()
export class LeaderCallGuard implements CanActivate {
  constructor(private readonly verification: CallVerification) {}

  canActivate(context: ExecutionContext): boolean {
    const http = context.switchToHttp();
    const call = http.getRequest<MemberCall>();
    const body = storedBody(call);
    if (body === undefined && this.verification.needsBody(call))
      throw new HttpException(
        'The raw request body is required to verify this call: create the application with { rawBody: true }.',
        500,
      );
    const verdict = this.verification.judge(call.raw ?? call, call, body ?? Buffer.alloc(0));
    if (verdict === 'verified' || verdict === 'unjudged') return true;
    if (verdict instanceof UnverifiedCallError)
      http.getResponse<MemberReply>().header('WWW-Authenticate', verdict.wwwAuthenticate);
    throw verdict;
  }
}
