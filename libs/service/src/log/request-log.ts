import type { IncomingMessage } from 'node:http';

import { headerNames } from '@toystore/contracts';

import { type JsonLogger, type LogFacts, membersOf } from './json-logger.js';
import type { LogLevel } from './log-level.js';

const factsKey = Symbol('facts for the request log');

interface Annotated {
  [factsKey]?: LogFacts;
}

/** A Fastify request or the Node request under it. */
export type AnyRequest = IncomingMessage | { readonly raw: IncomingMessage };

const rawOf = (request: AnyRequest): IncomingMessage => ('raw' in request ? request.raw : request);

/** Adds fields to the request's log line: `annotateRequest(request, { cache: 'hit', leader: 'order-3' })`. */
export function annotateRequest(request: AnyRequest, facts: LogFacts): void {
  const raw = rawOf(request) as Annotated;
  raw[factsKey] = raw[factsKey] === undefined ? facts : { ...raw[factsKey], ...facts };
}

const sessionForm = /^[\x21-\x7e]{1,128}$/;
const plainTarget = /^[!#-[\]-~]*$/;

/** Selects completed requests by their method and the status of their response. */
export type RequestSelector = (method: string, status: number) => boolean;

/** Logs one line per request, with the worker, session, method, path, status, duration and any added fields. */
export class RequestLog {
  /** Whether any requests are logged. If none are, callers can skip measuring the duration. */
  readonly isEnabled: boolean;

  /** Requests are logged at `level`, except those that `logsAtInfo` selects. */
  constructor(
    private readonly logger: JsonLogger,
    private readonly level: LogLevel,
    private readonly logsAtInfo?: RequestSelector,
  ) {
    this.isEnabled = logger.isEnabled(level) || (logsAtInfo !== undefined && logger.isEnabled('info'));
  }

  /**
   * Logs a completed request. `durationMs` runs from the start of its processing until the last byte of the response
   * was passed to the operating system. `answerFacts` are written after the fields from `annotateRequest`.
   */
  record(request: AnyRequest, status: number, durationMs: number, answerFacts?: LogFacts): void {
    const raw = rawOf(request);
    const level = this.logsAtInfo?.(raw.method ?? '', status) ? 'info' : this.level;
    if (!this.logger.isEnabled(level)) return;
    const session = raw.headers[headerNames.sessionId];
    const target = raw.url ?? '';
    // The target is logged percent-encoded, as it was received. A decoded target could forge lines in a naive log
    // reader.
    const path = plainTarget.test(target) ? `"${target}"` : JSON.stringify(target);
    const members =
      (typeof session === 'string' && sessionForm.test(session) ? `,"session":${JSON.stringify(session)}` : '') +
      `,"method":"${raw.method ?? ''}","path":${path},"status":${status},"durationMs":${Math.round(durationMs * 1000) / 1000}` +
      membersOf((raw as Annotated)[factsKey]) +
      membersOf(answerFacts);
    this.logger.writePrepared(level, 'request', members);
  }
}
