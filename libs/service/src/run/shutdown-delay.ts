import { durationMs, type Field } from '../config/field.js';

/**
 * The shutdown delay behind a load balancer, in ms. Together with the grace period, it fits into Kubernetes' default
 * termination period of 30 s.
 */
export const balancedDelayMs = 10_000;

const delayMsMax = 600_000;

/**
 * Declares `SHUTDOWN_DELAY_MS`: how long a process keeps serving after SIGTERM while `/health/ready` responds with 503.
 * The delay lets load balancers react before connections are refused.
 */
export function shutdownDelay(options: { defaultMs: number }): Field<number> {
  return durationMs('SHUTDOWN_DELAY_MS', { minMs: 0, maxMs: delayMsMax, default: options.defaultMs });
}

const stretchMs = 100;

/**
 * Waits until the process has been running for `delayMs`. A period in which the process or its machine was suspended
 * counts as at most `stretchMs`, because no load balancer could get a response during it.
 */
export async function runFor(delayMs: number, wait: (ms: number) => Promise<void>): Promise<void> {
  for (let leftMs = delayMs; leftMs > 0; leftMs -= stretchMs) await wait(Math.min(leftMs, stretchMs));
}
