import { fastifyCookiesOf, sessionJsonOf } from '../integrations/deferred-cookies.js';
import type { UnshareableReason } from '../serving/response/unshareable-response.js';
import type { HttpResponse } from './http-response.js';

const noStore = /(?:^|[\s,])no-store(?:$|[\s,=])/i;
const forOneUser = /(?:^|[\s,])private(?:$|[\s,=])/i;

/**
 * The parts of a response that mark it as one client's, as they were when the cache received the request. Earlier steps
 * know nothing of the result, so their marks say nothing about it.
 */
export class ResponseMarks {
  readonly vary: string;
  private readonly cacheControl: string | undefined;
  private readonly cookies: readonly unknown[];

  constructor(
    private readonly request: object,
    private readonly response: HttpResponse,
  ) {
    this.vary = response.header('vary') ?? '';
    this.cacheControl = response.header('cache-control');
    this.cookies = this.currentCookies();
  }

  /** @param declared - The `Cache-Control` value from the route's `@Header`. */
  whyUnshareable(declared: string | undefined, isPrivateEntry: boolean): UnshareableReason | undefined {
    if (this.currentCookies().some((each) => !this.cookies.includes(each))) return 'set-cookie';
    const current = this.response.header('cache-control');
    const cacheControl = (current === this.cacheControl ? declared : current) ?? '';
    return noStore.test(cacheControl) || (!isPrivateEntry && forOneUser.test(cacheControl))
      ? 'cache-control'
      : undefined;
  }

  private currentCookies(): readonly unknown[] {
    const { request, response } = this;
    return [response.header('set-cookie'), sessionJsonOf(request), ...fastifyCookiesOf(response.given)];
  }
}
