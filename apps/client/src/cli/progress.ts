import { SingleBar } from 'cli-progress';

/** A progress bar of the completed product visits. It is shown only on a terminal. */
export interface Progress {
  advance(): void;
  print(lines: readonly string[]): void;
  stop(): void;
}

export function openProgress({ total, visible }: { total: number; visible: boolean }): Progress {
  if (!visible) return { advance: () => undefined, print: () => undefined, stop: () => undefined };
  const bar = new SingleBar({
    stream: process.stderr,
    format: '{bar} {value}/{total} visits, {duration_formatted}',
    hideCursor: true,
    clearOnComplete: true,
  });
  bar.start(total, 0);
  return {
    advance: () => bar.increment(),
    print: (lines) => {
      process.stderr.cursorTo(0);
      process.stderr.clearLine(0);
      process.stderr.write(`${lines.join('\n  ')}\n`);
    },
    stop: () => bar.stop(),
  };
}
