import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { type Recording, writeRecording } from '@toystore/demo/recording';
import { type Command, InvalidArgumentError } from 'commander';
import { UsageError } from '../command-line/usage-error.js';
import { loadPlugin } from '../plugins.js';
import { Recorder } from './recorder.js';

export interface RecordingOptions {
  readonly record?: string | undefined;
  readonly watch?: boolean | undefined;
}

export function withRecordingOptions(command: Command): Command {
  return command
    .option(
      '--record <file>',
      'write a recording of the run (with several runs, of the first that fails)',
      writableFile,
    )
    .option('--watch', 'play that recording in a browser, until Ctrl-C');
}

export function wantsRecording(options: RecordingOptions): boolean {
  return options.record !== undefined || options.watch === true;
}

export function recorderFor(options: RecordingOptions): Recorder | undefined {
  return wantsRecording(options) ? new Recorder() : undefined;
}

/**
 * Saves and plays the recording, as the options request. It writes nothing to standard output, which is reserved for
 * the simulation's own output.
 */
export async function deliverRecording(recording: Recording, options: RecordingOptions): Promise<void> {
  const text = writeRecording(recording);
  if (options.record !== undefined) await saveRecording(options.record, text);
  if (options.watch === true) await (await loadPlugin('teach')).watch({ recording: text });
}

/** @throws UsageError */
export async function saveRecording(file: string, text: string): Promise<void> {
  try {
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, text);
  } catch (cause) {
    throw new UsageError(`The recording cannot be written to ${file}: ${String(cause)}. Choose another path.`, {
      cause,
    });
  }
  console.error(
    `Recorded. To see it: npm run simulate -- play ${/^[\w./-]+$/.test(file) ? file : `"${file}"`} --watch`,
  );
}

/** Validates the path before the run, which may take minutes. */
function writableFile(typed: string): string {
  const file = resolve(typed);
  let existing = file;
  while (!existsSync(existing)) existing = dirname(existing);
  if (statSync(existing).isDirectory() === (existing === file)) {
    throw new InvalidArgumentError(
      `${existing} is ${existing === file ? 'a' : 'not a'} folder. Name a file, such as run.jsonl.`,
    );
  }
  try {
    accessSync(existing, constants.W_OK);
  } catch {
    throw new InvalidArgumentError(`${existing} cannot be written to. Choose another path.`);
  }
  return file;
}
