import damerauLevenshtein from 'damerau-levenshtein';

/**
 * The settings of all the store's processes. They share their settings files, so each process must also recognize the
 * settings of the others. A test compares this list with the settings reference.
 */
const settingNames: readonly string[] = [
  'CACHE_CAPACITY',
  'CALLBACK_URL',
  'CATALOG_MEMBERS',
  'CATALOG_URL',
  'CLUSTER_SECRET',
  'CLUSTER_SECRET_FILE',
  'CURRENCY',
  'DATA_DIR',
  'DEBIT_TIMEOUT_MS',
  'ENGINE',
  'ENGINE_CA_FILE',
  'ENGINE_CERT_FILE',
  'ENGINE_KEY_FILE',
  'ENGINE_PASSWORD',
  'ENGINE_PASSWORD_FILE',
  'ENGINE_USER',
  'FAULT_INJECTION',
  'HEARTBEAT_INTERVAL_MS',
  'HOST',
  'INTERNAL_HOST',
  'INTERNAL_PORT',
  'INVALIDATION_MODE',
  'KEY_MEMORY_MB',
  'LAB_PAGE',
  'LEASE_MS',
  'LOG_LEVEL',
  'MEMBERS',
  'MESSAGE_TRACE',
  'NODE_ID',
  'ORDERS_MAX',
  'ORDER_DEADLINE_MS',
  'PORT',
  'RESTOCK',
  'RESTOCK_INTERVAL_MS',
  'RESTOCK_LEVEL',
  'SHUTDOWN_DELAY_MS',
  'STORE_NAME',
  'TAKEOVER_STABLE_MS',
  'TOYS_CSV',
  'TOYS_CSV_ENCODING',
  'TOYS_CSV_OPTIONS',
];

const unitSuffix = /[_.-](?:MS|S|SECS?|SECONDS|MB)$/i;
/** Shorter names are one letter away from those of other programs, as `NODE_ID` is from `NODE_IP`. */
const oneEditLettersMin = 7;
const twoEditsLettersMin = 11;

/**
 * Returns a warning for each variable in `env` that is not a setting of the store, but is probably a misspelling of
 * one. Other variables are assumed to belong to other programs. No warning contains a value, which may be a secret.
 *
 * @param fileOf returns the settings file from which a variable came, if that is known
 */
export function misspelledSettings(
  env: Readonly<Record<string, string | undefined>>,
  fileOf: (variable: string) => string | undefined,
): string[] {
  return Object.keys(env).flatMap((variable) => {
    const setting = intendedSetting(variable);
    // On Windows, the names in `process.env` are case-insensitive, so `restock` does set `RESTOCK`.
    if (setting === undefined || (!Object.keys(env).includes(setting) && env[setting] !== undefined)) return [];
    const file = fileOf(variable);
    const subject = file === undefined ? `The variable ${variable}` : `${variable} in ${file}`;
    return [`${subject} is ignored, because the store has no such setting. Did you mean ${setting}?`];
  });
}

function intendedSetting(variable: string): string | undefined {
  if (settingNames.includes(variable)) return undefined;
  const candidates = settingNames.map((setting) => ({ setting, edits: plausibleEdits(variable, setting) }));
  return candidates.filter(({ edits }) => edits !== Infinity).sort((one, other) => one.edits - other.edits)[0]?.setting;
}

/** The number of typing errors that turn `setting` into `variable`, or `Infinity` if that is not a likely mistake. */
function plausibleEdits(variable: string, setting: string): number {
  const withoutUnit = (name: string): string => lettersOf(name.replace(unitSuffix, ''));
  if (unitSuffix.test(setting) && withoutUnit(variable) === withoutUnit(setting)) return 0;
  const [given, wanted] = [lettersOf(variable), lettersOf(setting)];
  if (Math.abs(given.length - wanted.length) > 2) return Infinity;
  const edits = damerauLevenshtein(given, wanted).steps;
  // An omitted or misplaced letter is a typing error even in a short name, unless it leaves a word such as `HOT`.
  const addsNoLetter = given.length <= wanted.length && [...given].every((letter) => wanted.includes(letter));
  if (edits === 0 || (edits === 1 && addsNoLetter && given.length > 3)) return edits;
  // Another first letter or another word usually makes another name, such as `FALLBACK_URL` or `INTERNAL_DB_HOST`.
  if (given[0] !== wanted[0] || variable.split('_').length > setting.split('_').length) return Infinity;
  const editsMax = wanted.length >= twoEditsLettersMin ? 2 : wanted.length >= oneEditLettersMin ? 1 : 0;
  return edits <= editsMax ? edits : Infinity;
}

/** Removes the differences in case, separators and doubled letters. */
function lettersOf(name: string): string {
  return name
    .toUpperCase()
    .replaceAll(/[_.-]/g, '')
    .replaceAll(/(.)\1+/g, '$1');
}
