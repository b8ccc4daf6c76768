import { LabError } from '../lab-error.js';

export interface InspectOptions {
  /** The process to debug, or undefined for all of them. */
  readonly name: string | undefined;
  readonly firstPort: number;
}

/** Parses the arguments of `nx serve`. Returns undefined if there are none. */
export function parseInspectOptions(args: readonly string[]): InspectOptions | undefined {
  if (args.length === 0) return undefined;
  const line = args.join(' ');
  const [portOption = '', port = '9229'] = /--inspect-port[= ](\d+)/.exec(line) ?? [];
  const inspect = /^--inspect(?:[= ]([a-z][\w-]*))?$/.exec(line.replace(portOption, '').trim());
  if (inspect !== null) return { name: inspect[1], firstPort: Number(port) };
  throw new LabError(
    'invalid-command',
    `nx serve does not accept ${line}. To debug, use --inspect or --inspect=PROCESS, optionally with --inspect-port=PORT. Put settings such as PORT=9000 in the environment or in .env.local.`,
  );
}

/**
 * The Node.js flags of the process `name`. Every task of a command receives the same options, so the position of a
 * process in `all` gives it a port of its own.
 */
export function inspectFlags(options: InspectOptions | undefined, name: string, all: readonly string[]): string[] {
  if (options === undefined) return [];
  const position = (options.name === undefined ? all : [options.name]).indexOf(name);
  return position === -1 ? [] : [`--inspect=127.0.0.1:${options.firstPort + position}`];
}
