import { SingleBar } from 'cli-progress';

/** Reports progress: as a bar on a terminal, and otherwise as one line per step. */
export interface Progress {
  step(what: string, done: number): void;
  stop(): void;
}

export function openProgress(): Progress {
  if (process.stderr.isTTY !== true) {
    return { step: (what) => void process.stderr.write(`${what}\n`), stop: () => undefined };
  }
  const bar = new SingleBar({
    stream: process.stderr,
    format: '{bar} {percentage} %, {duration_formatted}: {what}',
    hideCursor: true,
    clearOnComplete: true,
    stopOnComplete: false,
    fps: 4,
  });
  bar.start(100, 0, { what: '' });
  const tick = setInterval(() => bar.updateETA(), 1_000);
  return {
    step: (what, done) => bar.update(Math.round(done * 100), { what }),
    stop: () => {
      clearInterval(tick);
      bar.stop();
    },
  };
}
