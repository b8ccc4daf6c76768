import { readTextFile } from './read-text-file.js';

/** A settings file cannot be read, or has an invalid line. The message never quotes a line, which may hold a secret. */
export class SettingsFileError extends Error {
  override readonly name = 'SettingsFileError';
  readonly code = 'SETTINGS_FILE_INVALID';
  readonly definite = true;
}

/** The rules that differ between the two formats of a settings file, systemd and dotenv. */
interface Syntax {
  readonly assignment: RegExp;
  /** Matches the start of a comment after an unquoted value. */
  readonly comment: RegExp;
  /** Whether some readers of the format continue an unquoted value after a trailing backslash. */
  readonly joinsLines: boolean;
  /** For each kind of quote, what a backslash and the following character stand for. */
  readonly escapes: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

const syntaxes: Readonly<Record<'systemd' | 'dotenv', Syntax>> = {
  /** The format of files written for systemd, Docker Compose or a shell. A value may contain `#`. */
  systemd: {
    assignment: /^(?:export\s+)?([A-Za-z_][\w.-]*)\s*=/,
    comment: /\s#/,
    joinsLines: true,
    escapes: { '"': { '"': '"', '\\': '\\', $: '$', '`': '`' }, "'": {}, '`': {} },
  },
  /** The format that the dotenv package reads, and therefore also `@nestjs/config` and Nx. */
  dotenv: {
    assignment: /^(?:export\s+)?([\w.-]+)(?:\s*=|:\s)/,
    comment: /#/,
    joinsLines: false,
    escapes: { '"': { '"': '\\"', n: '\n', r: '\r' }, "'": { "'": "\\'" }, '`': { '`': '\\`' } },
  },
};

const blankOrComment = /^(?:$|[#;])/;
const lineEnd = /^\s*(?:$|#)/;

/**
 * Reads a file of `NAME=value` lines. Variables are not expanded. Neither dotenv nor `util.parseEnv` is used, because
 * they silently drop the lines that they do not understand.
 *
 * @throws SettingsFileError with the number of the first invalid line
 */
export function readEnvironmentFile(path: string, format: keyof typeof syntaxes): Record<string, string> {
  const syntax = syntaxes[format];
  const lines = new Lines(path);
  const settings = new Map<string, string>();
  for (let line = lines.next()?.trimStart(); line !== undefined; line = lines.next()?.trimStart()) {
    if (line.includes('\0')) throw lines.invalid('it mixes encodings or is not text. Save the file as UTF-8');
    if (blankOrComment.test(line)) continue;
    const [start, name] = syntax.assignment.exec(line) ?? [];
    if (start === undefined || name === undefined)
      throw lines.invalid('it is not a setting. Write NAME=value, or start the line with # to make it a comment');
    const rest = line.slice(start.length);
    const escapes = syntax.escapes[rest.trimStart().charAt(0)];
    const value = escapes ? quotedValue(rest.trimStart(), escapes, lines) : unquotedValue(rest, syntax, lines);
    if (value.includes('\uFFFD')) throw lines.invalid('its value is not valid UTF-8. Save the file as UTF-8');
    settings.set(name, value);
  }
  return Object.fromEntries(settings);
}

function unquotedValue(text: string, { comment, joinsLines }: Syntax, lines: Lines): string {
  const value = (text.split(comment, 1)[0] ?? '').trim();
  // A trailing backslash is ambiguous: systemd would join the next line to this one, and Docker would not.
  if (joinsLines && value.endsWith('\\'))
    throw lines.invalid('it ends with a backslash. Write the value on one line, or put it in single quotes');
  return value;
}

/** `text` starts with the opening quote. The value may continue on the following lines. */
function quotedValue(text: string, escapes: Readonly<Record<string, string>>, lines: Lines): string {
  const quote = text.charAt(0);
  const firstLine = lines.number;
  let value = '';
  for (let line: string | undefined = text.slice(1); line !== undefined; line = lines.next()) {
    for (let offset = 0; offset < line.length; offset += 1) {
      if (line[offset] === quote) {
        if (lineEnd.test(line.slice(offset + 1))) return value;
        throw lines.invalid('its value continues after the closing quote. Quote the whole value', firstLine);
      }
      const escaped = line[offset] === '\\' ? escapes[line.charAt(offset + 1)] : undefined;
      // In dotenv's format, "C:\toys\" ends with a backslash, not with an escaped quote.
      const isEscape = escaped !== undefined && !(escaped === `\\${quote}` && lineEnd.test(line.slice(offset + 2)));
      value += isEscape ? escaped : line.charAt(offset);
      if (isEscape) offset += 1;
    }
    value += '\n';
  }
  throw lines.invalid('its value has no closing quote', firstLine);
}

class Lines {
  /** The number of the line that `next` returned last, starting at 1. */
  number = 0;
  private readonly lines: readonly string[];

  constructor(private readonly path: string) {
    try {
      this.lines = readTextFile(path).split(/\r\n|\r|\n/);
    } catch (cause) {
      const reason = (cause as Error).message;
      throw new SettingsFileError(`The settings in ${path} cannot be read: ${reason}. Nothing was changed.`, { cause });
    }
  }

  next(): string | undefined {
    return this.lines[this.number++];
  }

  invalid(problem: string, lineNumber = this.number): SettingsFileError {
    return new SettingsFileError(`Line ${lineNumber} of ${this.path} is invalid: ${problem}. Nothing was changed.`);
  }
}
