import type { JobRequest } from '@quorumkit/leader/internal/testing';
import type { Prng } from '../../world/prng.js';

/** The `data` of a simulated job schedule. `serial` identifies the request that created or updated the schedule. */
export interface Payload {
  readonly serial: number;
  /** When the job is due, if it is scheduled to run only once. */
  readonly at?: number;
  /** How many more runs the job's handler schedules for itself, one after the other. */
  readonly steps?: number;
  readonly isOwn?: true;
}

/** The id of a schedule whose runs hang forever. They hang only if the handler is configured with a timeout. */
export const hungId = 'once-hung';
/** The id of a schedule whose time zone no member knows. */
export const brokenId = 'broken';

export function payloadOf(data: string | undefined): Payload | undefined {
  return data === undefined ? undefined : (JSON.parse(data) as Payload);
}

/** Whether a schedule id belongs to a one-off run. Generated plans never use an id for a recurring schedule too. */
export function isOneOffId(id: string | undefined): boolean {
  return id?.startsWith('once-') === true;
}

export function oneOff(id: string, payload: Payload & { readonly at: number }): JobRequest {
  return { kind: 'schedule', job: 'h', id, schedule: { kind: 'once', at: payload.at }, data: JSON.stringify(payload) };
}

/** Generates a random request, made at the time `now`, that creates or manages a schedule of the simulated job `h`. */
export function generateScheduling(
  { origin, now, serial }: { readonly origin: number; readonly now: number; readonly serial: number },
  random: Prng,
): JobRequest {
  const number = random.integer(1, 3);
  const cron = (id: string, zone: string | number): JobRequest => {
    const schedule = { kind: 'cron', expression: `*/${random.pick([2, 3, 5])} * * * * *`, zone } as const;
    return { kind: 'schedule', job: 'h', id, schedule, data: JSON.stringify({ serial }) };
  };
  const fixed = oneOff(`once-${number}`, { serial, at: origin + 5000 * number });
  // Adding `serial` gives each rescheduling a unique due time, so two job runs for one due time are always a bug.
  const at = now - (now % 1000) + 1000 * random.integer(-1, 3) + 10 * serial;
  const moved = oneOff(`once-moved-${random.integer(1, 2)}`, { serial, at, steps: random.pick([0, 0, 2]) });
  const id = random.pick([`cron-${number}`, `cron-${number}`, `once-${number}`, 'once-moved-1']);
  const request = random.pick<JobRequest>([
    ...[cron(`cron-${number}`, 0), cron(`cron-${number}`, 0), fixed, fixed, moved, moved, moved, moved],
    random.pick([oneOff(hungId, { serial, at: origin + 1000 }), cron(brokenId, 'Mars/Olympus')]),
    { kind: 'unschedule', job: 'h', id },
    { kind: 'run', job: 'h', id, key: 'key-1' },
    { kind: 'pause', job: 'h', id: random.chance(0.5) ? id : undefined, hold: random.chance(0.6) || undefined },
    { kind: 'resume', job: 'h', id: random.chance(0.5) ? id : undefined },
  ]);
  return { ...request, caller: { declaresHandler: true } };
}
