#!/usr/bin/env node
import { Interrupts } from '@toystore/service/interrupts';
import { loadSettingsFiles, SettingsFileError } from '@toystore/service/settings';
import { describeFailedRequest, fleetPage, isWrong } from '@toystore/report';
import { CommanderError } from 'commander';
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { defaultUrl } from './cli/default-url.js';
import { clientProgram, type ClientArguments } from './cli/program.js';
import { openProgress } from './cli/progress.js';
import { ReportFileError, reportFile } from './cli/report-file.js';
import { runFleet } from './fleet/run-fleet.js';
import { StoreUnreachableError } from './store/store-unreachable-error.js';
import { RecordsError } from './records/records-error.js';
import { printable } from './report/printable.js';
import { reportText } from './report/report-text.js';

async function run(given: ClientArguments): Promise<void> {
  const { prob: probs, pause: pauseMs, seed = randomInt(2 ** 32), out, json, html, ...options } = given;
  const progress = openProgress({
    total: options.clients * options.requests * probs.length,
    visible: process.stderr.isTTY === true && json !== true,
  });
  const interrupts = new Interrupts({
    onFirst: () => {
      progress.stop();
      process.stderr.write(
        'Stopping: verifying the orders placed so far, for at most 5 s. Press Ctrl-C again to stop immediately.\n',
      );
    },
  });
  const warnings = new Set<string>();
  try {
    const writePage = html === undefined ? undefined : reportFile(html);
    const report = await runFleet({
      ...options,
      probs,
      seed,
      pauseMs,
      out: folderFor(out),
      onVisit: () => progress.advance(),
      onFirstFailure: (failure) => progress.print(['First failed request:', ...describeFailedRequest(failure)]),
      onWarning: (message) => {
        if (!warnings.has(message)) process.stderr.write(`Warning: ${printable(message)}\n`);
        warnings.add(message);
      },
      signal: interrupts.signal,
    });
    progress.stop();
    writePage?.(fleetPage(report));
    process.stdout.write(`${json === true ? printable(JSON.stringify(report)) : reportText(report)}\n`);
    // A detected failure takes precedence over an interruption in the exit code.
    const hasFailed = report.requirements?.some(({ status }) => status === 'failed') === true;
    process.exitCode = hasFailed || report.runs.some(isWrong) ? 1 : (interrupts.exitCode ?? (report.ok ? 0 : 1));
  } catch (error) {
    progress.stop();
    if (!isExpectedError(error)) throw error;
    process.stderr.write(`${error.message}\n`);
    if (json === true)
      process.stdout.write(`${JSON.stringify({ error: { code: error.code, message: error.message } })}\n`);
    process.exitCode = 1;
  }
}

/**
 * Whether the error is an expected one, whose message is enough for the user. Any other error is a bug in the client.
 */
function isExpectedError(error: unknown): error is StoreUnreachableError | RecordsError | ReportFileError {
  return error instanceof StoreUnreachableError || error instanceof RecordsError || error instanceof ReportFileError;
}

/**
 * By default, every run gets a new folder, because the records of an earlier run may belong to a store that no longer
 * exists.
 */
function folderFor(out: ClientArguments['out']): string | undefined {
  if (out === false) return undefined;
  return out ?? join('data', 'var', 'client', new Date().toISOString().replaceAll(':', '.'));
}

try {
  loadSettingsFiles(new URL('../../../', import.meta.url));
  await clientProgram(run, defaultUrl(process.env)).parseAsync();
} catch (error) {
  if (error instanceof SettingsFileError) process.stderr.write(`${error.message}\n`);
  // Commander has already printed its message. The exit code is 2 for an invalid command line, and 0 for --help.
  else if (!(error instanceof CommanderError)) throw error;
  process.exitCode = error instanceof CommanderError && error.exitCode === 0 ? 0 : 2;
}
