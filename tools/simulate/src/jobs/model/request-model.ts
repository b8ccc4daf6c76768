import type { JobRequest, Schedule } from '@quorumkit/leader/internal/testing';

export interface Period {
  readonly from: number;
  until: number;
}

interface Pause extends Period {
  /** Whether the one-off runs that become due in this period are kept. */
  isHeld: boolean;
}

interface Version extends Period {
  readonly schedule: Schedule;
  data: string | undefined;
}

/** A time at which a schedule is due. */
export interface DueTime {
  readonly dueAt: number;
  /** Whether it falls into a pause that drops it. */
  readonly isDropped: boolean;
  /** When the schedule was replaced or removed, or Infinity. */
  readonly replacedAt: number;
}

/**
 * What the requests for one handler mean if each takes effect at the moment at which it is stored. The model has no
 * leader, no log and no scheduler, and shares no code with them.
 */
export class RequestModel {
  private readonly versions = new Map<string, Version[]>();
  /** The pauses of each schedule, and those of the handler under the key `undefined`. */
  private readonly pauses = new Map<string | undefined, Pause[]>();
  private readonly cancelled = new Set<string>();

  get ids(): readonly string[] {
    return [...this.versions.keys()];
  }

  /** Returns whether the request is accepted and, for `unschedule`, whether there was a schedule. */
  apply(request: JobRequest, at: number): boolean {
    const { id } = request;
    const current = this.current(id);
    if (request.kind === 'cancel') this.cancelled.add(`${id} ${request.key ?? request.dueAt}`);
    else if (request.kind === 'schedule') this.schedule(id as string, request, at);
    else if (id !== undefined && current === undefined) return false;
    else if (request.kind === 'run') return !this.isPaused(id);
    else if (request.kind === 'pause') this.pause(id, { from: at, until: Infinity, isHeld: request.hold === true });
    else this.resume(id, at);
    if (request.kind === 'unschedule' && current !== undefined) current.until = at;
    return true;
  }

  current(id: string | undefined): Version | undefined {
    return ongoing(this.versions.get(id ?? ''));
  }

  isPaused(id: string | undefined): boolean {
    return this.pausesOf(id).some(({ until }) => until === Infinity);
  }

  isCancelled(id: string | undefined, { key, dueAt }: { key?: string | undefined; dueAt: number }): boolean {
    return this.cancelled.has(`${id} ${key ?? dueAt}`);
  }

  pausesOf(id: string | undefined): readonly Pause[] {
    return [...(this.pauses.get(undefined) ?? []), ...(this.pauses.get(id) ?? [])];
  }

  dueTimesOf(id: string, through: number): readonly DueTime[] {
    return (this.versions.get(id) ?? []).flatMap(({ schedule, from, until }) =>
      timesOf(schedule, { from, until: Math.min(until, through) }).map((dueAt) => {
        // A one-off run that is due as it is scheduled counts as due just after that request.
        const at = dueAt === from ? dueAt + 0.5 : dueAt;
        const drops = (pause: Pause): boolean =>
          pause.from < at && at <= pause.until && !(pause.isHeld && schedule.kind === 'once');
        return { dueAt, isDropped: this.pausesOf(id).some(drops), replacedAt: until };
      }),
    );
  }

  private schedule(
    id: string,
    { schedule, data }: Pick<Version, 'schedule'> & { data?: string | undefined },
    at: number,
  ): void {
    const current = this.current(id);
    if (current !== undefined && JSON.stringify(current.schedule) === JSON.stringify(schedule)) {
      current.data = data;
      return;
    }
    if (current !== undefined) current.until = at;
    this.versions.set(id, [...(this.versions.get(id) ?? []), { schedule, data, from: at, until: Infinity }]);
  }

  private pause(id: string | undefined, pause: Pause): void {
    const current = ongoing(this.pauses.get(id));
    if (current?.isHeld) {
      current.isHeld = pause.isHeld;
      return;
    }
    this.resume(id, pause.from);
    this.pauses.set(id, [...(this.pauses.get(id) ?? []), pause]);
  }

  private resume(id: string | undefined, at: number): void {
    const current = ongoing(this.pauses.get(id));
    if (current !== undefined) current.until = at;
  }
}

function ongoing<Each extends Period>(periods: readonly Each[] = []): Each | undefined {
  return periods.find(({ until }) => until === Infinity);
}

/** Lists the due times of a one-off run or of an "every N seconds" expression. */
export function timesOf(schedule: Schedule, { from, until }: Period): readonly number[] {
  if (schedule.kind === 'once') return schedule.at <= until ? [schedule.at] : [];
  const stepMs = 1000 * Number(schedule.kind === 'cron' && schedule.expression[2]);
  const first = Math.floor(from / stepMs) + 1;
  return Array.from({ length: Math.floor(until / stepMs) - first + 1 }, (_, offset) => (first + offset) * stepMs);
}
