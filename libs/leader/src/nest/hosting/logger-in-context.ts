import type { LoggerService } from '@nestjs/common';
import type { InContext } from '../../primitives/in-context.js';

type Level = Exclude<keyof LoggerService, 'setLogLevels'>;

const allLevels: readonly Level[] = ['log', 'warn', 'error', 'debug', 'verbose', 'fatal'];

/**
 * Returns a logger that writes the lines of the given levels in another async context. Loggers such as nestjs-pino add
 * the current request to each line, including its credentials.
 */
export function loggerInContext(logger: LoggerService, inContext: InContext, levels = allLevels): LoggerService {
  const methods = allLevels
    .filter((level) => logger[level] !== undefined)
    .map((level) => {
      const write = (...line: [unknown, ...unknown[]]): unknown => logger[level]?.(...line);
      return [level, levels.includes(level) ? (...line: [unknown]) => inContext(() => write(...line)) : write];
    });
  return Object.fromEntries(methods) as LoggerService;
}
