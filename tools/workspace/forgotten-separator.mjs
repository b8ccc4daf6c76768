// npm consumes every option that `--` does not precede, and some versions of npm.ps1 drop the `--`. A command that ran
// anyway would use its defaults, and might place orders or open the wrong store.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { npmCommandLine, npmOptions } from './npm-command-line.mjs';

/** The options that npm has too, and the commands for which they are meant. */
const sharedOptions = new Map([
  ['dry-run', /^/],
  ['json', /^(?!start|demo|lab (up|demo))/],
  ['only', /^(lab toys|simulate|bench)/],
  ['key', /^lab toys/],
  ['offline', /^lab export/],
  ['all', /^simulate rules/],
]);

/** Options that are meant for npm, although it does not define them. Editors and images still pass the former ones. */
const undefinedNpmOption = /^(scripts-prepend-node-path|unsafe-perm|always-auth|nodedir|python)$|^[@/_]/;

/**
 * @param {NodeJS.ProcessEnv} env
 * @param {readonly string[]} argv all arguments of run.mjs
 * @returns {string | undefined} an error message with the corrected line, if npm consumed an option of the command
 */
export function forgottenSeparator(env, argv) {
  const script = env.npm_lifecycle_event;
  const fixed = env.npm_lifecycle_script?.split('workspace/run.mjs ')[1]?.split(' ');
  if (!fixed?.every((word, index) => word === argv[index])) return undefined;
  const args = argv.slice(fixed.length);
  const command = [script, ...args].join(' ');
  const words = npmCommandLine(env, args);
  const line = (words && splitLine(words, { env, script, command })) ?? splitEnvironment(env, args);
  // A preview must never make the change, wherever the option came from.
  if (line.consumed.length === 0 && env.npm_config_dry_run === 'true') {
    line.consumed.push('--dry-run');
    line.forCommand.push('--dry-run');
  }
  if (line.consumed.length === 0) return undefined;
  const npm = process.platform === 'win32' ? 'npm.cmd' : 'npm';
  const corrected = [npm, ...(script === 'start' ? [] : ['run']), script, ...line.forNpm, '--', ...line.forCommand];
  return (
    `npm took ${[...new Set(line.consumed)].join(', ')} for itself, so the command was not run and nothing was changed.\n` +
    `Put -- before the arguments${corrected.some((word) => word.includes(':***@')) ? ', and the password in place of ***' : ''}:\n\n` +
    `  ${corrected.map(quote).join(' ')}\n`
  );
}

/** @typedef {{ consumed: string[], forNpm: string[], forCommand: string[] }} SplitLine */

/**
 * @param {readonly string[]} words
 * @param {{ env: NodeJS.ProcessEnv, script: string, command: string }} context
 * @returns {SplitLine | undefined}
 */
function splitLine(words, { env, script, command }) {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const options = words.slice(0, end).some((word) => word.startsWith('-')) ? npmOptions(env) : new Map();
  if (options === undefined) return undefined;
  const line = { consumed: [], forNpm: [], forCommand: [] };
  let isAfterScript = false;
  for (let index = 0; index < end; index++) {
    const word = words[index];
    const name = /^--?(?:no-)?(.+)/.exec(word)?.[1];
    if (name === undefined) {
      if (!isAfterScript && word === script) isAfterScript = true;
      else if (isAfterScript || line.consumed.length > 0) line.forCommand.push(word);
      continue;
    }
    const isNodeOption = process.allowedNodeEnvironmentFlags.has(word);
    const isMeantForCommand = options.has(name)
      ? name === 'dry-run' ||
        (isAfterScript &&
          (end === words.length || options.get(name).takesValue) &&
          sharedOptions.get(name)?.test(command))
      : commandOptions().has(name) || (isAfterScript && !undefinedNpmOption.test(name) && !isNodeOption);
    if (isMeantForCommand && !(options.has(name) && (word.startsWith('--no-') || words[index + 1] === 'false'))) {
      line.consumed.push(word);
      line.forCommand.push(word);
    } else {
      const hasValue =
        options.get(name)?.takesValue ||
        (isNodeOption && (valueOf(name, env) ?? '') === words[index + 1]) ||
        /^(true|false|auto|always)$/.test(words[index + 1]);
      line.forNpm.push(hasValue ? `${word}=${words[++index]}` : word);
    }
  }
  line.forCommand.push(...words.slice(isAfterScript ? end + 1 : end + 2));
  return line;
}

/**
 * Without npm's log, an option cannot be told from a line of .npmrc, so only the commands' own names count. A value that
 * followed its option after a space has become an argument, and is assumed to be the last one.
 *
 * @type {(env: NodeJS.ProcessEnv, args: readonly string[]) => SplitLine}
 */
function splitEnvironment(env, args) {
  const operands = [...args];
  const consumed = [...commandOptions()].flatMap(([name, takesValue]) => {
    const values = valueOf(name, env)?.split('\n\n') ?? [];
    if (sharedOptions.has(name) || args.some((arg) => arg.split('=')[0] === `--${name}`)) return [];
    return values.map((value) => {
      if (value === '') return `--no-${name}`;
      return value === 'true' ? `--${name}${takesValue ? '=VALUE' : ''}` : `--${name}=${value}`;
    });
  });
  const lost = consumed.filter((option) => option.endsWith('=VALUE')).length;
  const values = operands.splice(Math.max(0, operands.length - lost));
  const options = consumed.map((option) =>
    lost === 1 && values.length === 1 ? option.replace(/VALUE$/, () => values[0]) : option,
  );
  return {
    consumed: consumed.map((option) => option.split('=')[0]),
    forNpm: [],
    forCommand: [...operands, ...options],
  };
}

/** @type {(option: string, env: NodeJS.ProcessEnv) => string | undefined} */
const valueOf = (option, env) => env[`npm_config_${option.replaceAll('-', '_')}`];

/** @returns {Map<string, boolean>} the options in the commands' help texts, and whether each takes a value */
function commandOptions() {
  const reference = join(import.meta.dirname, '../../docs/reference/commands.md');
  const rows = existsSync(reference) ? readFileSync(reference, 'utf8').matchAll(/^\| `--(?:no-)?([\w-]+)( <)?/gm) : [];
  const options = new Map();
  for (const [, name, value] of rows) options.set(name, options.get(name) === true || value !== undefined);
  return options;
}

/** @type {(word: string) => string} */
function quote(word) {
  if (/^[\w./:+-][\w./:+=@-]*$/.test(word)) return word;
  return `'${word.replaceAll("'", process.platform === 'win32' ? "''" : "'\\''")}'`;
}
