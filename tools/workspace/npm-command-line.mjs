// Recovers the command line of the npm process that runs this script. npm passes its options on only as environment
// variables, which lack their order, most values and some options, but it writes the whole line to its log.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

/** npm starts a script within this time. An older log belongs to a running store, or to a command that was killed. */
const startMsMax = 10_000;

/**
 * @param {NodeJS.ProcessEnv} env
 * @param {readonly string[]} args the arguments that npm appended to the script
 * @returns {string[] | undefined} the words after `npm`, or undefined if npm keeps no log, or if running commands with
 *   different options could be this one
 */
export function npmCommandLine(env, args) {
  const folder = env.npm_config_logs_dir || join(env.npm_config_cache ?? '', '_logs');
  const title = withoutPasswords([env.npm_lifecycle_event, ...args].join(' ').trim());
  const candidates = [];
  for (const name of attempt(() => readdirSync(folder)) ?? []) {
    const log = attempt(() => readFileSync(join(folder, name), 'utf8')) ?? '';
    const field = (key) => new RegExp(`^\\d+ verbose ${key} (.*)`, 'm').exec(log)?.[1];
    if (field('exit') !== undefined || !withoutPasswords(field('title') ?? '').endsWith(` ${title}`)) continue;
    candidates.push({ line: field('argv'), at: attempt(() => statSync(join(folder, name)).mtimeMs) ?? 0 });
  }
  const newest = Math.max(...candidates.map(({ at }) => at));
  const lines = new Set(candidates.filter(({ at }) => newest - at < startMsMax).map(({ line }) => line));
  if (lines.size !== 1) return undefined;
  // npm reads --ms as -m -s.
  const line = [...lines][0]?.replaceAll('"--message" "--loglevel" "silent"', '"--ms"');
  return attempt(() => line?.match(/"(?:[^"\\]|\\.)*"/g)?.map((word) => JSON.parse(word)));
}

/**
 * @param {NodeJS.ProcessEnv} env
 * @returns {Map<string, { takesValue: boolean }> | undefined} the options of the running npm, if it describes them
 */
export function npmOptions(env) {
  return attempt(() => {
    const { definitions } = createRequire(env.npm_execpath)('@npmcli/config/lib/definitions');
    return new Map(
      Object.entries(definitions).map(([name, { type }]) => [name, { takesValue: ![type].flat().includes(Boolean) }]),
    );
  });
}

/** @type {(text: string) => string} */
const withoutPasswords = (text) => text.replaceAll(/:\/\/\S*@/g, '://');

/**
 * npm's files are not a stable interface, and another npm may delete a log. Neither must stop the command.
 *
 * @type {<T>(read: () => T) => T | undefined}
 */
function attempt(read) {
  try {
    return read();
  } catch {
    return undefined;
  }
}
