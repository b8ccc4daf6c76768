import type { LoggerService } from '@nestjs/common';

import { type LogLevel, severityOf } from './log-level.js';
import { StdoutSink } from './stdout-sink.js';

/** The structured fields of a log line. Values that JSON cannot represent are omitted. */
export type LogFacts = Readonly<Record<string, unknown>>;

/** The destination of log output. It receives complete lines, each ending in a newline. */
export interface LogSink {
  write(line: string): void;
  /** Writes all buffered lines. They must have left the process when this method returns. */
  flush(): void;
}

export interface JsonLoggerOptions {
  readonly level: LogLevel;
  /** The name of the process, which every line includes. */
  readonly worker: string;
  /** The destination of the log lines. The default is buffered standard output. */
  readonly sink?: LogSink;
  /** Returns the time in ms since the Unix epoch. Default `Date.now`. */
  readonly clockMs?: () => number;
}

const frameworkContexts: ReadonlySet<string> = new Set([
  'NestFactory',
  'InstanceLoader',
  'RoutesResolver',
  'RouterExplorer',
  'NestApplication',
]);

/**
 * Writes one JSON object per line, with `time`, `level`, `worker` and `message` followed by the structured fields.
 * Values are escaped, so control characters cannot forge a log line. The class also implements Nest's `LoggerService`.
 *
 * Lines are buffered briefly, so a process that is killed may lose its last lines.
 */
export class JsonLogger implements LoggerService {
  readonly sink: LogSink;
  private readonly minimum: number;
  private readonly prefix: string;
  private readonly clockMs: () => number;
  private second = -1;
  private secondText = '';

  constructor(private readonly options: JsonLoggerOptions) {
    this.sink = options.sink ?? StdoutSink.shared();
    this.minimum = severityOf[options.level];
    this.prefix = `,"worker":${JSON.stringify(options.worker)},"message":`;
    this.clockMs = options.clockMs ?? Date.now;
  }

  get level(): LogLevel {
    return this.options.level;
  }

  get worker(): string {
    return this.options.worker;
  }

  /**
   * Whether this level is logged. A caller can use it to avoid computing the fields of a line that would be dropped.
   */
  isEnabled(level: LogLevel): boolean {
    return severityOf[level] >= this.minimum;
  }

  write(level: LogLevel, message: string, facts?: LogFacts): void {
    if (!this.isEnabled(level)) return;
    this.writeTail(level, JSON.stringify(message) + membersOf(facts));
  }

  /** Logs a line whose fields are already serialized as JSON members, such as `,"a":1`. It is meant for hot paths. */
  writePrepared(level: LogLevel, message: string, members: string): void {
    this.writeTail(level, `"${message}"${members}`);
  }

  flush(): void {
    this.sink.flush();
  }

  debug(message: unknown, ...rest: unknown[]): void {
    this.fromNest('debug', message, rest);
  }

  verbose(message: unknown, ...rest: unknown[]): void {
    this.fromNest('debug', message, rest);
  }

  log(message: unknown, ...rest: unknown[]): void {
    // Nest's own startup messages are rarely of interest, so they are logged at level `debug`.
    const context = rest.at(-1);
    this.fromNest(typeof context === 'string' && frameworkContexts.has(context) ? 'debug' : 'info', message, rest);
  }

  warn(message: unknown, ...rest: unknown[]): void {
    this.fromNest('warn', message, rest);
  }

  error(message: unknown, ...rest: unknown[]): void {
    this.fromNest('error', message, rest);
  }

  fatal(message: unknown, ...rest: unknown[]): void {
    this.fromNest('error', message, rest);
  }

  private writeTail(level: LogLevel, tail: string): void {
    this.sink.write(`{"time":"${this.timestamp()}","level":"${level}"${this.prefix}${tail}}\n`);
  }

  // Formatting a date costs more than the rest of a line, so the result is cached for each second.
  private timestamp(): string {
    const now = this.clockMs();
    const second = Math.floor(now / 1000);
    if (second !== this.second) {
      this.second = second;
      this.secondText = new Date(second * 1000).toISOString().slice(0, 20);
    }
    return `${this.secondText}${String(now - second * 1000).padStart(3, '0')}Z`;
  }

  // After the message, Nest passes its context and, for errors, a stack trace.
  private fromNest(level: LogLevel, message: unknown, rest: readonly unknown[]): void {
    if (!this.isEnabled(level)) return;
    const texts = rest.filter((part) => typeof part === 'string');
    const context = texts.at(-1);
    const error = [message, ...rest].find((part) => part instanceof Error);
    const stack = error?.stack ?? (level === 'error' ? texts.find((part) => part.includes('\n    at ')) : undefined);
    this.write(
      level,
      typeof message === 'string' ? message : (error?.message ?? safeJson(message) ?? String(message)),
      {
        ...(context === undefined || context === stack ? {} : { context }),
        ...(stack === undefined ? {} : { stack }),
      },
    );
  }
}

export const createJsonLogger = (options: JsonLoggerOptions): JsonLogger => new JsonLogger(options);

/** Serializes fields as JSON members, each with a leading comma. An `Error` is written as its stack trace. */
export function membersOf(facts: LogFacts | undefined): string {
  if (facts === undefined) return '';
  let members = '';
  for (const [name, value] of Object.entries(facts)) {
    const json = safeJson(value instanceof Error ? (value.stack ?? value.message) : value);
    if (json !== undefined) members += `,${JSON.stringify(name)}:${json}`;
  }
  return members;
}

function safeJson(value: unknown): string | undefined {
  try {
    return JSON.stringify(value);
  } catch (error) {
    // Logging must not crash the process because of a circular reference or a bigint.
    return JSON.stringify(`not loggable: ${(error as Error).message}`);
  }
}
