import { Option, type Command } from 'commander';
import { hasEtcd, hasPostgres } from '@toystore/harness';
import { positiveNumber, wholeNumber } from '@toystore/simulate/command-line/numbers';
import { runLive, type LiveOptions } from './live-run.js';

export function define(command: Command): Command {
  const engine = new Option(
    '--engine <name>',
    "where the group stores its log; 'none' runs the caches without a group",
  );
  return command
    .addOption(engine.choices(['postgres', 'folders', 'etcd', 'none']).default('postgres'))
    .option(
      '--reads <n>',
      'stop after the round of faults in which this many reads have been served',
      wholeNumber,
      10_000_000,
    )
    .option('--minutes <n>', 'stop after this time; the run is then inconclusive', positiveNumber, 60)
    .option('--seed <n>', 'seed for the targets and durations of faults', wholeNumber, 1)
    .option('--json', 'print the report as one line of JSON')
    .action(async (options: Omit<LiveOptions, 'size'> & { readonly json?: true }) => {
      if (process.platform === 'win32')
        command.error('error: this test pauses processes, which Windows cannot do. Use WSL. Nothing was run.');
      if (!hasPostgres) command.error('error: PostgreSQL is not installed (postgres, initdb). Nothing was run.');
      if (options.engine === 'etcd' && !hasEtcd) command.error('error: etcd is not installed. Nothing was run.');
      const report = await runLive({ ...options, size: 5 }, (line) => console.error(line));
      const { verdict, why, faults, ...counts } = report;
      const lines = Object.entries({ ...counts, ...faults }).map(([name, count]) => `${name.padEnd(24)}${count}`);
      console.log(options.json ? JSON.stringify(report) : [...lines, `${verdict}: ${why}`].join('\n'));
      process.exitCode = verdict === 'held' ? 0 : 1;
    });
}
