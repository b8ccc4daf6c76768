import { constants } from 'node:os';
import { Option, type Command } from 'commander';
import { wholeNumberFrom } from '@toystore/simulate/command-line/numbers';
import { UsageError } from '@toystore/simulate/command-line/usage-error';
import { junitReport, writeReport, type TestCase } from '../grading/junit.js';
import { typedPath } from '../grading/typed-path.js';
import { Checker, type CheckResult } from './checker.js';
import { ownStoreGuarantees, type CheckName } from './guarantees.js';
import { readStoreFile } from './store-file.js';

interface Options {
  readonly check?: CheckName;
  readonly timeout: number;
  readonly json?: true;
  readonly junit?: string;
}

const names = Object.keys(ownStoreGuarantees) as CheckName[];
const labels = { passed: 'passed', failed: 'FAILED', 'not-checked': 'not checked' };

const help = `
Checks:
${names.map((name) => `  ${name.padEnd(25)}${ownStoreGuarantees[name]}`).join('\n')}

The form of the API is detected, unless the file sets "api" to "toys" or "stocks".

The catalog starts first, and the checker waits for it to listen. Each replica then starts when the
previous one listens, or after 3 s. If a replica has crashed 2 s after the last start, other than on
a taken port, the replicas are started together, once. The frontend starts 2 s after the replicas.

A service that crashes because its address is in use is retried for 70 s. If it cannot listen at the
store's first start, nor in one further attempt alone, nothing is graded.

A replica restarts with the same command, and then has a tenth of --timeout to rejoin, but at least
3 s. The check "restart" starts the replicas in turn again. It restarts the frontend only if no order
succeeds within --timeout, and then says so.

In "catch-up", each replica also misses up to 80 orders once, which are placed for at most 15 s. It
then has a third of --timeout to rejoin. A sample of them is looked up, with the first and the last.
The evidence omits these orders. If a failure names an order, it shows that order's request, and every
kill and start.

After 20 rounds on one item, "concurrent-invalidation" continues over all items, for up to 200 rounds
or 30 s. The added sales of both checks leave a third of each item's stock.

A store may top an item up at any time. If a read in "sale-invalidation" or "concurrent-invalidation"
shows more than the sales have left, the checker orders one unit more than they have left. The read
is stale if the store rejects that order, or does not reject one that is far beyond the stock.

Every second added round sells once, pauses the catalog, sends three reads and an order, and resumes
the catalog 40 ms later. These requests may fail, and the store then has --timeout to recover. The
pauses end when three of them have caused errors. An order that was not acknowledged may take or
return its unit at any time, so a read that such an order can explain is not stale.

Before each kill, "replication" also sends five orders together, for different items if enough are
in stock. The store may reject them, but must keep those that it acknowledges.

"overselling" allows a refill when a sale leaves fewer than 5, or less than a fifth of the item's
first stock. If several orders succeed there, and a read shows more than one sale would have left,
the check continues with the next item.

The JSON output has "passed" (no check failed), "score", and "checks", each with its "name", "rule",
"result", "detail" and "evidence".

Exit codes:
  0  No check failed.
  1  A check failed, or the store did not start.
  2  The command line or the file is invalid, or another program has the URL or a service's port.`;

export function define(command: Command): void {
  command
    .argument('<file>', "a JSON file with the store's URL, items and commands (docs/teaching/stores.md)")
    .addOption(new Option('--check <name>', 'run only this check').choices(names))
    .option(
      '--timeout <seconds>',
      'how long the store may take to start, respond or recover',
      wholeNumberFrom(1, 3600),
      30,
    )
    .option('--json', 'print the results as one line of JSON, and the progress on stderr')
    .option('--junit <file>', 'also write the results as JUnit XML')
    .addHelpText('after', help)
    .action(run);
}

async function run(typed: string, options: Options): Promise<void> {
  if (process.platform === 'win32')
    throw new UsageError('own-store pauses and kills process groups, which Windows lacks. Nothing was run. Use WSL.');
  const checker = new Checker(readStoreFile(typedPath(typed)), options.timeout * 1000);
  await checker.expectFreeUrl();
  // Unlike a signal's default action, an exit closes the running store.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(signal, () => process.exit(128 + constants.signals[signal]));
  const progress = options.json ? process.stderr : process.stdout;
  for (const name of options.check ? [options.check] : names) {
    progress.write(name.padEnd(25));
    const { result, detail } = await checker.check(name);
    progress.write(printable(`${labels[result].padEnd(13)}${detail}\n`));
  }

  const checks = checker.results;
  const failed = checks.filter(({ result }) => result === 'failed');
  const score = { passed: checks.filter(({ result }) => result === 'passed').length, total: checks.length };
  process.exitCode = failed.length === 0 ? 0 : 1;
  if (options.json) console.log(JSON.stringify({ passed: failed.length === 0, score, checks }));
  else {
    for (const check of failed) console.log(printable(`\nYour store failed ${check.name}: ${explanationOf(check)}`));
    const undecided = score.total - score.passed - failed.length;
    console.log(`\nScore: ${score.passed} of ${score.total} (${failed.length} failed, ${undecided} not checked)`);
  }
  if (options.junit !== undefined) writeReport(options.junit, junitReport('own-store', checks.map(testCaseOf)));
}

function explanationOf({ detail, rule, evidence }: CheckResult): string {
  return [detail, `The rule: ${rule}`, ...evidence.map((line) => `  ${line}`)].join('\n');
}

function testCaseOf(check: CheckResult): TestCase {
  const { name, result, detail } = check;
  const failure = result === 'failed' ? { promise: detail, text: explanationOf(check) } : undefined;
  return { suite: 'checks', name, failure, skipped: result === 'not-checked' ? detail : undefined };
}

/** A store's responses and output must not control the terminal. */
function printable(text: string): string {
  return text.replaceAll(/(?!\n)\p{Cc}/gu, ' ');
}
