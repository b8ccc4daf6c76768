const dayMs = 86_400_000;
const cachedDaysMax = 4096;

/**
 * A change of a zone's UTC offset. At the instant `at`, its clocks jump by `byMs`, which is negative if they go back.
 */
export interface ClockChange {
  readonly at: number;
  readonly byMs: number;
}

export interface TimeZone {
  /** Returns how far the zone's clocks are ahead of UTC at the instant, in ms. */
  offsetAt(instant: number): number;
  /** Returns the first change of the offset in the range (after, through], if there is one. */
  changeWithin(after: number, through: number): ClockChange | undefined;
}

const namedZones = new Map<string, TimeZone>();

/** @param zone - An IANA time zone name, or an offset in minutes ahead of UTC. */
export function timeZoneOf(zone: string | number): TimeZone {
  if (typeof zone === 'number') return { offsetAt: () => zone * 60_000, changeWithin: () => undefined };
  return namedZones.getOrInsertComputed(zone, (name) => new NamedZone(name));
}

/**
 * An IANA time zone. `Intl` is slow, so the offsets are cached per day. No zone changes its offset twice in one day.
 */
class NamedZone implements TimeZone {
  private readonly format: Intl.DateTimeFormat;
  private readonly days = new Map<number, { readonly offsetMs: number; readonly change?: ClockChange }>();

  constructor(timeZone: string) {
    this.format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  }

  offsetAt(instant: number): number {
    const { offsetMs, change } = this.day(Math.floor(instant / dayMs));
    return change !== undefined && instant >= change.at ? offsetMs + change.byMs : offsetMs;
  }

  changeWithin(after: number, through: number): ClockChange | undefined {
    for (let day = Math.floor(after / dayMs); day * dayMs < through; day++) {
      const { change } = this.day(day);
      if (change !== undefined && change.at > after && change.at <= through) return change;
    }
    return undefined;
  }

  private day(day: number): { readonly offsetMs: number; readonly change?: ClockChange } {
    const known = this.days.get(day);
    if (known !== undefined) return known;
    let [before, at] = [day * dayMs, (day + 1) * dayMs];
    const offsetMs = this.lookUp(before);
    const byMs = this.lookUp(at) - offsetMs;
    while (byMs !== 0 && at - before > 1) {
      const middle = Math.floor((before + at) / 2);
      if (this.lookUp(middle) === offsetMs) before = middle;
      else at = middle;
    }
    const found = { offsetMs, ...(byMs !== 0 && { change: { at, byMs } }) };
    if (this.days.size >= cachedDaysMax) this.days.clear();
    this.days.set(day, found);
    return found;
  }

  private lookUp(instant: number): number {
    const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(this.format.format(instant)) ?? [];
    return (sign === '-' ? -60_000 : 60_000) * (Number(hours) * 60 + Number(minutes));
  }
}
