import { Command, InvalidArgumentError } from 'commander';
import type { RestockRule } from '../checks/history.js';
import { parseProbabilities } from '../plan/probabilities.js';

export interface ClientArguments {
  readonly clients: number;
  readonly requests: number;
  readonly seconds?: number;
  readonly prob: readonly number[];
  /** The URL of the store, or the URLs of several of its frontends. */
  readonly url: readonly [string, ...string[]];
  readonly seed?: number;
  /** The folder for each client's CSV file of orders. False with `--no-out`, and undefined if none was given. */
  readonly out?: string | false;
  readonly json?: boolean;
  readonly html?: string;
  readonly toys?: readonly string[];
  readonly restock?: RestockRule;
  /** Undefined when the client is to detect whether the store has idempotency keys. */
  readonly idempotencyKeys?: boolean;
  /** The pause after each visit (a product query and its optional order), in ms. */
  readonly pause?: number;
}

const clientsMax = 1_000;
const requestsMax = 1_000_000;
const secondsMax = 86_400;
const pauseMsMax = 60_000;
const seedMax = 0xffff_ffff;

const notes = `
A shopper orders 1 to 5 units of a toy that is in stock. It writes each order to client-N.journal
before it sends it. If the store supports idempotency keys (see --idempotency-keys), the shopper
retries up to three times with the same key after a broken connection, a timeout, 408, 429 or 5xx.
Latencies include the retries. A sweep runs its probabilities in sequence, so the first ones include
the warm-up of the store and the client, which npm run evaluate leaves out. The hit rate is shown
if the store's responses have a Cache-Status header.

client-N.csv has the columns number,name,quantity,key,cost. A different cost is a mismatch, but a
missing cost or a rejected order is not. Only one run at a time may use an --out folder.

The first Ctrl-C stops the shoppers and checks their orders for at most 5 s. A second one ends the
program.

Restocks:
  A restock can look like a stale read or like overselling. The more precisely --restock describes
  your rule, the more violations the client can detect. The client assumes the following:

  A level  A toy is refilled to that level, such as 100, and only when its stock is 0.
  never    The stock never increases. This is the default for a stock-trading store (GET /stocks).
  Omitted  A toy is refilled to an unknown level when it runs out.
  any      The stock can increase at any time.

  Without the option, the client also tolerates refills to a toy's highest stock, either when fewer
  than 5 are left or at most once a second. If such a periodic refill could explain the suspicious
  reads, fresh-stock is not checked. Any other rule, such as adding 10 items every second, needs
  "any". The client then detects only a negative stock and the acceptance of its oversized order.

What the client sends to another implementation of the store (docs/teaching/stores.md):
  The client first requests the toy no-such-toy, to recognize this project's store. Without --toys,
  it needs GET /products. If the stock looks wrong, it looks up order numbers that it did not
  receive, to detect another client's orders. If lookups fail, it may order single items, to
  distinguish lost orders from a missing route or an outage. At the end, it sends an oversized order
  of about a billion items, which your store must reject.

  After a timeout, a broken connection, 408 or 5xx, an order's outcome is unknown. The report counts
  it as open (orders.unknown in JSON), which is not a failure. The client resends it only if you
  pass --idempotency-keys, under the same Idempotency-Key header. It retries failed queries, refused
  connections and status 429 up to three times.

The client accepts these variations:
  - Any 2xx status means success. The "data" envelope and keep-alive are optional.
  - Numbers may be strings. Order numbers must be non-negative integers, and may have gaps.
  - "quantity" may be named "stock" or "qty". "order_number" may be named "orderNumber", "number",
    "order_id", "orderId", "id" or "transaction_number".
  - An order may be rejected with a negative order number, or with any 4xx status except 401, 405,
    408, 411, 415 and 429.
  - An error may have status 200 if its body has an "error" member, whose "code" then counts as the
    status.

Exit codes:
  0         Every acknowledged order matches its record, and no requirement failed.
  1         An order does not match its record or has no outcome after retries with its key,
            a requirement failed, or no store responds.
  2         The command line is invalid.
  130, 143  Ctrl-C or SIGTERM interrupted the run before any failure was found.`;

/** @param localUrl The address of the store if the command line names none. */
export function clientProgram(
  run: (options: ClientArguments) => Promise<void>,
  localUrl = 'http://127.0.0.1:8080',
): Command {
  return new Command('toystore-client')
    .description(
      'Runs shopper sessions against a running toy store. At the end of its session, each client reads its orders back and compares them with its own records. The result is summarized by requirement.',
    )
    .option(
      '--clients <count>',
      'number of concurrent sessions, each with one keep-alive connection',
      wholeNumber(1, clientsMax),
      5,
    )
    .option('--requests <count>', 'product queries per session', wholeNumber(0, requestsMax), 20)
    .option(
      '--seconds <count>',
      'time limit for each --prob value; the run ends even if queries remain',
      wholeNumber(1, secondsMax),
    )
    .option(
      '--prob <share>',
      'probability that a query is followed by an order: a number such as 0.2, or a sweep from..to:step such as 0..1:0.2',
      probabilities,
      [0.2],
    )
    .option(
      '--url <urls>',
      "the store's URL, or the comma-separated URLs of its frontends, which are assigned to clients round-robin",
      storeUrls,
      [localUrl],
    )
    .option(
      '--toys <names>',
      'the toys to query and order, separated by commas (default: all of GET /products)',
      toyNames,
    )
    .option(
      '--restock <rule>',
      'how the store restocks, for the stock checks: the level to which it refills a sold-out toy, "never" or "any" (default: sold-out toys, to an unknown level)',
      restockRule,
    )
    .option(
      '--idempotency-keys',
      "retry an order with an unknown outcome, because the store honors Idempotency-Key (default: only for this project's store)",
    )
    .option('--no-idempotency-keys', 'never retry an order with an unknown outcome')
    .option('--pause <ms>', 'wait after each query and its order (default: 0)', wholeNumber(0, pauseMsMax))
    .option(
      '--seed <number>',
      'repeat the sessions of this seed (default: a random seed, shown in the report)',
      wholeNumber(0, seedMax),
    )
    .option(
      '--out <dir>',
      "folder for each client's order file (CSV) and journal; orders that an earlier run left unresolved there are resolved first (default: a new folder in data/var/client)",
    )
    .option('--no-out', 'do not write order files or journals')
    .option('--json', 'print one JSON document on stdout')
    .option('--html <file>', 'also write the report as an HTML page with charts')
    .addHelpText('after', notes)
    .showHelpAfterError('(see: --help)')
    .exitOverride()
    .hook('preAction', (command) => {
      if (command.getOptionValueSource('url') === 'default' && !URL.canParse(localUrl))
        command.error('error: the settings HOST and PORT are not a valid address. Correct them, or use --url.');
    })
    .action(run);
}

function wholeNumber(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = /^\d{1,10}$/.test(text) ? Number(text) : NaN;
    if (!(value >= min && value <= max))
      throw new InvalidArgumentError(`It must be a whole number from ${min} to ${max}.`);
    return value;
  };
}

function probabilities(text: string): readonly number[] {
  const probs = parseProbabilities(text);
  if (probs === undefined) throw new InvalidArgumentError('It must be a number from 0 to 1, or a sweep like 0..1:0.2.');
  return probs;
}

function toyNames(text: string): readonly string[] {
  const names = text.split(',').map((name) => name.trim());
  if (names.includes('')) throw new InvalidArgumentError('It must be names separated by commas, like Tux,Whale.');
  return [...new Set(names)];
}

function restockRule(text: string): RestockRule {
  if (text === 'never' || text === 'any') return { kind: text };
  if (/^[1-9]\d{0,8}$/.test(text)) return { kind: 'sold-out', level: Number(text) };
  throw new InvalidArgumentError('It must be a stock level like 100, "never" or "any".');
}

function storeUrls(text: string): readonly [string, ...string[]] {
  const [first = '', ...further] = text.split(',');
  return [storeUrl(first), ...further.map(storeUrl)];
}

function storeUrl(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol) || url.pathname !== '/' || url.search !== '') {
    throw new InvalidArgumentError('It must be an address like http://127.0.0.1:8080, without a path.');
  }
  return url.origin;
}
