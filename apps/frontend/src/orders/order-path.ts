import type { IncomingMessage, ServerResponse } from 'node:http';
import { headerNames, orderRoutes, PlaceOrderBody } from '@toystore/contracts';
import {
  type FastPath,
  parseBody,
  type ProblemFilter,
  readJson,
  type RequestLog,
  StreamedReply,
} from '@toystore/service';
import type { OrdersController } from './orders.controller.js';

/** As the framework reads bodies of the public application. */
const bodyBytesMax = 16 * 1024;
const jsonDepthMax = 8;
const ordersRequest = { method: 'POST', path: orderRoutes.orders };

/**
 * Answers orders in front of the framework, which would cost as much again as everything else that this process does for
 * one. The same controller places them, and the same filter words its refusals. What is not an order as nearly every client
 * sends it is left to the framework: it knows all the rest.
 */
export function createOrderPath(
  orders: Pick<OrdersController, 'place'>,
  { log, problems }: { readonly log: RequestLog; readonly problems: ProblemFilter },
): FastPath {
  const place = async (request: IncomingMessage, body: Buffer): Promise<Answer> => {
    const reply = new StreamedReply();
    let wish: unknown;
    try {
      wish = readJson(body, jsonDepthMax);
    } catch (error) {
      // The framework ends a connection on which a body could not be read.
      const { headers, ...answer } = problems.answerTo(error, ordersRequest);
      return { ...answer, headers: { connection: 'close', ...headers } };
    }
    try {
      const placed = await orders.place(
        parseBody(PlaceOrderBody, wish),
        request.headers[headerNames.idempotencyKey] as string | undefined,
        request,
        reply,
      );
      const headers = { ...reply.collected, 'content-type': 'application/json; charset=utf-8' };
      return { status: 200, headers, body: JSON.stringify(placed) };
    } catch (error) {
      return problems.answerTo(error, ordersRequest);
    }
  };
  return (request, response) => {
    if (!isPlainOrder(request)) return false;
    const startedAt = log.isEnabled ? performance.now() : 0;
    whenRead(request, (body) => {
      void place(request, body).then((answer) => {
        send(response, answer);
        if (log.isEnabled) log.record(request, answer.status, performance.now() - startedAt);
      });
    });
    return true;
  };
}

interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

function isPlainOrder({ method, url, headers }: IncomingMessage): boolean {
  const length = Number(headers['content-length']);
  return (
    method === 'POST' &&
    url === orderRoutes.orders &&
    headers['content-type'] === 'application/json' &&
    length > 0 &&
    length <= bodyBytesMax &&
    headers['content-encoding'] === undefined &&
    headers['transfer-encoding'] === undefined
  );
}

/** Not at all when the client is gone before, or too slow: the server answers that by itself. */
function whenRead(request: IncomingMessage, read: (body: Buffer) => void): void {
  let body: Buffer | undefined;
  request.on('data', (chunk: Buffer) => (body = body === undefined ? chunk : Buffer.concat([body, chunk])));
  request.on('end', () => read(body ?? Buffer.alloc(0)));
}

function send(response: ServerResponse, { status, headers, body }: Answer): void {
  response.writeHead(status, { ...headers, 'content-length': Buffer.byteLength(body) });
  response.end(body);
}
