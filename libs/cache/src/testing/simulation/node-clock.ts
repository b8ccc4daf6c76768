/**
 * A small delay that compensates for floating-point rounding of clock readings. A timer that fired early by a rounding
 * error would be rescheduled forever.
 */
const timerResolutionMs = 1e-6;

/**
 * The monotonic clock of one simulated process, which runs at its own rate. The checks use the simulation's global time
 * (world time) instead.
 */
export class NodeClock {
  constructor(
    private readonly worldNow: () => number,
    private readonly rate: number,
  ) {}

  now(): number {
    return this.worldNow() * this.rate;
  }

  /** Returns the simulation's global time at which this clock reaches `reading`. */
  worldTimeOf(reading: number): number {
    return this.rate === 1 ? reading : reading / this.rate + timerResolutionMs;
  }
}
