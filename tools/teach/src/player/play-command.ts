import { createReadStream } from 'node:fs';
import { text as textOf } from 'node:stream/consumers';
import { readRecording, type Recording, recordingLimits } from '@toystore/demo/recording';
import { Command } from 'commander';
import { UsageError } from '@toystore/simulate/command-line/usage-error';
import { isHeartbeat, printable, timeOf, formatEvent } from './event-lines.js';
import { watch } from './watch.js';

interface PlayOptions {
  readonly watch?: boolean;
  readonly heartbeats?: boolean;
}

/** Reading this much shows whether a recording is too long: a UTF-16 code unit takes at most three bytes in UTF-8. */
const bytesMax = 3 * recordingLimits.lengthMax;

const details = `
If the file is truncated, edited or too large, the command reports the problem,
plays the remaining events, and exits with 2. The player listens only on loopback.

What --record saves:
  Virtual campaigns  The first failing schedule, shrunk, or else the first one.
  chaos, coherence   The first failing run, or else the first one.
  evaluate           The phase in which replicas are killed.
  leader             Only the result of each test.

A recording of real processes contains the faults and the role changes, and the
messages, votes, logs and commits of the order replicas. It contains neither
shoppers' requests nor the contents of caches. The replicas are polled ten times
per second, which slows them down. A violation that the final checks find is
marked at the end.

Beyond 100,000 events, a recording drops the early ones, except for faults and
changes of leader. Events before a violation take precedence over later ones.`;

export function playCommand(): Command {
  return new Command('play')
    .description('Plays a recording. Exit code 1 if a guarantee was violated in it, 2 if the file is invalid.')
    .argument('<file>', 'a file written by --record')
    .option('--watch', 'play it in a browser, until Ctrl-C')
    .option('--heartbeats', 'also print heartbeats')
    .addHelpText('after', details)
    .action(play);
}

async function play(file: string, options: PlayOptions): Promise<void> {
  const text = await textOf(createReadStream(file, { end: bytesMax })).catch((cause: unknown) => {
    throw new UsageError(`${file} cannot be read (${String(cause)}). Name a file that --record has written.`, {
      cause,
    });
  });
  const { recording, problems } = readRecording(text);
  if (recording !== undefined && options.watch !== true) console.log(linesOf(recording, options).join('\n'));
  for (const problem of problems) console.error(printable(`${file}: ${problem}`));
  const isBroken = recording?.events.some(({ kind }) => kind === 'broken') === true;
  process.exitCode = problems.length > 0 ? 2 : Number(isBroken);
  if (recording !== undefined && options.watch === true) await watch({ recording: text });
}

function linesOf({ title, command, events }: Recording, { heartbeats = false }: PlayOptions): readonly string[] {
  const shown = events.filter((event) => heartbeats || !isHeartbeat(event));
  const heading = command === undefined ? title : `${title} (${command})`;
  return [printable(heading), ...shown.map((event) => `${timeOf(event)}  ${formatEvent(event)}`)];
}
