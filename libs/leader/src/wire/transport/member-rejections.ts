import { parseJsonFields } from '../../primitives/parse-json.js';

/** An unexpected HTTP response from a member's URL. It suggests a misconfiguration, such as a wrong address. */
export interface MemberRejection {
  readonly member: string;
  readonly url: string;
  readonly status: number;
  /** The response, shortened to fit into a log line. */
  readonly response: string;
}

/** The interval at which a member whose URL keeps returning unexpected responses is reported again, in ms. */
const reportAgainMs = 60_000;
const membersMax = 64;
/** A process responds with this status while it is shutting down, so it does not indicate a misconfiguration. */
const unavailable = 503;

/**
 * Tracks the members whose URLs respond with an HTTP error or an unexpected body. Each is reported immediately, and
 * then once a minute while the problem lasts.
 */
export class MemberRejections {
  private readonly rejecting = new Map<string, { readonly status: number; readonly reportedAt: number }>();

  /** @param now - Returns monotonic time in ms. */
  constructor(
    private readonly now: () => number,
    private readonly report: (rejection: MemberRejection) => void,
  ) {}

  isRejecting(member: string): boolean {
    return this.rejecting.has(member);
  }

  refused(rejection: MemberRejection): void {
    const { member, status } = rejection;
    if (status === unavailable) return;
    const known = this.rejecting.get(member);
    const now = this.now();
    if (known?.status === status && now - known.reportedAt < reportAgainMs) return;
    if (known === undefined && this.rejecting.size >= membersMax) return;
    this.rejecting.set(member, { status, reportedAt: now });
    this.report(rejection);
  }

  responded(member: string): void {
    this.rejecting.delete(member);
  }
}

/**
 * Summarizes the body of an error response in one line. The body may be problem details, a NestJS error or a proxy's
 * error page.
 */
export function summarizeBody(text: string): string {
  const { detail, message } = parseJsonFields(text);
  return String(detail ?? message ?? text)
    .replaceAll(/\s+/g, ' ')
    .trim()
    .slice(0, 200);
}

/** The statuses with which a process that has taken over a member's address rejects calls to that member. */
export const wrongReceiverStatuses: ReadonlySet<number> = new Set([401, 403, 404, 421]);
