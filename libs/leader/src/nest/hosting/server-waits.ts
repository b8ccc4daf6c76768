import type { GroupReplica } from '../../group/runtime/group-replica.js';
import { type Clock, SystemClock, type Timer } from '../../primitives/clock.js';
import type { GroupDeclaration } from './group-declaration.js';

/** How long a group that only runs jobs delays its application's startup, or a shutdown step if the server fails. */
const waitMs = 500;
const pollMs = 50;

/** Whether the application must start and stop regardless of the state of the server that stores the group's log. */
export function isServerOptional({ options, onlyJobs, isStandalone }: GroupDeclaration): boolean {
  if (options.engine?.kind !== 'sharedLog' || onlyJobs === undefined) return false;
  // A script without jobs may use the election or the log from its first line.
  return onlyJobs.hasJobs || options.lead === false || !isStandalone;
}

/** Waits briefly for a group's start. The start then continues in the background, and reports an error to `failed`. */
export async function waitForStart(start: Promise<void>, failed: (error: Error) => void): Promise<void> {
  // A test does not advance its timers while it awaits the startup.
  const clock = new SystemClock();
  clock.ignoreFakeTimers();
  await waitFor(start, clock, () => true);
  start.catch(failed);
}

/** Waits for a step of the shutdown, unless the server fails. A slow server may still record the outcomes of jobs. */
export function waitUnlessServerFails(step: Promise<void>, { ports }: GroupReplica): Promise<void> {
  return waitFor(step, ports.clock, () => ports.engine.serverProblem !== undefined);
}

function waitFor(work: Promise<void>, clock: Clock, givesUp: () => boolean): Promise<void> {
  let timer: Timer;
  const givenUp = new Promise<void>((resolve) => {
    const check = (): void => {
      if (givesUp()) resolve();
      else timer = clock.setTimer(clock.now() + pollMs, check);
    };
    timer = clock.setTimer(clock.now() + waitMs, check);
  });
  return Promise.race([work, givenUp]).finally(() => timer.cancel());
}
