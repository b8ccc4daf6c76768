import type { IncomingMessage } from 'node:http';
import type { MessageClass } from '@toystore/contracts';
import { parseBody } from '../http/dto.pipe.js';
import { readJson } from '../http/read-json.js';
import type { JsonLogger } from '../log/json-logger.js';
import { RequestLog } from '../log/request-log.js';
import { ProblemFilter } from '../problem/problem.filter.js';
import type { ProblemTranslation } from '../problem/problem-of.js';
import type { ArrivedCall } from './stream-request.js';

/** What a controller needs to handle a request that arrived on a persistent connection instead of plain HTTP. */
export interface StreamedCall {
  readonly headers: Readonly<Record<string, string | undefined>>;
  /**
   * Parses the body as a message of the given class.
   *
   * @throws `ProblemError` if the body is invalid.
   */
  message<T extends object>(type: MessageClass<T>): T;
  /** Collects the response headers. */
  readonly reply: StreamedReply;
}

/** The methods with which a controller sets response headers. Both Fastify's reply and `StreamedReply` have them. */
export interface ReplyHeaders {
  header(name: string, value: string): unknown;
  headers(values: Readonly<Record<string, string>>): unknown;
}

export class StreamedReply implements ReplyHeaders {
  readonly collected: Record<string, string> = {};

  header(name: string, value: string): this {
    this.collected[name] = value;
    return this;
  }

  headers(values: Readonly<Record<string, string>>): this {
    Object.assign(this.collected, values);
    return this;
  }
}

/**
 * Handlers by method and path, such as `POST /orders`. They call the controllers that serve the same routes over HTTP.
 */
export type StreamedRoutes = Readonly<Record<string, (call: StreamedCall) => Promise<object>>>;

const jsonDepthMax = 32;
const notServed = '[0,{}]';

/**
 * Passes the calls that arrive on a persistent, multiplexed connection directly to the given handlers.
 *
 * @deprecated No guard, pipe or interceptor sees these calls. Use `dispatchStreamedCall`.
 */
export function serveStreamedCalls(
  routes: StreamedRoutes,
  { logger, toProblem }: { readonly logger: JsonLogger; readonly toProblem?: ProblemTranslation },
): (call: Pick<ArrivedCall, 'head' | 'body' | 'answer'>) => void {
  const log = new RequestLog(logger, 'debug');
  const filter = new ProblemFilter(logger, toProblem);
  return ({ head, body, answer: respond }) => {
    const [method, url, headers] = JSON.parse(head) as [string, string, Record<string, string>];
    const handle = Object.hasOwn(routes, `${method} ${url}`) ? routes[`${method} ${url}`] : undefined;
    if (handle === undefined) {
      respond(notServed);
      return;
    }
    const startedAt = log.isEnabled ? performance.now() : 0;
    const settle = (status: number, responseHeaders: Readonly<Record<string, string>>, text: string): void => {
      respond(JSON.stringify([status, responseHeaders]), Buffer.from(text));
      if (log.isEnabled)
        log.record({ method, url, headers } as unknown as IncomingMessage, status, performance.now() - startedAt);
    };
    const reply = new StreamedReply();
    const run = async (): Promise<object> =>
      handle({ headers, reply, message: (type) => parseBody(type, readJson(body, jsonDepthMax)) });
    run().then(
      (value) => settle(200, { ...reply.collected, 'content-type': 'application/json' }, JSON.stringify(value)),
      (error: unknown) => {
        const problem = filter.answerTo(error, { method, path: url });
        settle(problem.status, problem.headers, problem.body);
      },
    );
  };
}
