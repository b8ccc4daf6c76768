import { LabError, trafficLimits, type TrafficSettings } from '@toystore/contracts';

/** Validates received traffic settings. Throws a `LabError` that lists the problems. */
export function parseTrafficSettings({
  perSecond,
  orderShare,
  seconds,
}: Readonly<Record<string, unknown>>): TrafficSettings {
  const { perSecondMax, secondsMax } = trafficLimits;
  const isWithin = (value: unknown, min: number, max: number): value is number =>
    typeof value === 'number' && value >= min && value <= max;
  const problems = [
    ...(isWithin(perSecond, 1, perSecondMax) ? [] : [`'perSecond' must be a number from 1 to ${perSecondMax}`]),
    ...(isWithin(orderShare, 0, 1) ? [] : [`'orderShare' must be a number from 0 to 1`]),
    ...(isWithin(seconds, 1, secondsMax) ? [] : [`'seconds' must be a number from 1 to ${secondsMax}`]),
  ];
  if (problems.length > 0)
    throw new LabError('invalid-command', `The shoppers were not started: ${problems.join('; ')}.`);
  return { perSecond, orderShare, seconds } as TrafficSettings;
}

/** Returns how many requests are due after `ms`. The rate is constant, regardless of response times. */
export function arrivedAfter(ms: number, { perSecond, seconds }: TrafficSettings): number {
  return Math.floor((Math.min(ms, seconds * 1_000) * perSecond) / 1_000);
}

/** Whether the request with this zero-based number is an order. Orders are spread evenly among the reads. */
export function isOrder(request: number, { orderShare }: TrafficSettings): boolean {
  return Math.floor((request + 1) * orderShare) > Math.floor(request * orderShare);
}
