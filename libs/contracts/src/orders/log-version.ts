import { productFieldVersions } from '../products/product-details.js';
import { IntegerProperty } from '../validation/property.js';

import { optionalFields } from './order-content.js';

/**
 * The lowest log format version that a process must support to run alongside this release. From this version on, the
 * catalog debits an order's stock before the order is written to the order log.
 */
export const logVersionMin = 2;

/**
 * The first log format version that includes the cost of an order. Processes advertise support for it, but no log ever
 * requires it, because earlier releases can apply entries with costs, and ignore the costs.
 */
export const logVersionWithCosts = 4;

/** The format version that the catalog's log (not the order log) requires once an operator has corrected a toy. */
export const logVersionWithCorrections = 5;

/** The format version that the catalog's log requires after its first delivery. Forks use 6 to 99 for their own fields. */
export const logVersionWithDeliveries = 100;

const logVersions = [
  logVersionWithCorrections,
  logVersionWithDeliveries,
  ...optionalFields.map(({ since }) => since),
  ...Object.values<number>(productFieldVersions),
];

/** The highest log version that this release supports. */
export const logVersionMax = Math.max(...logVersions);

/** @internal Returns the version to compare with the one that a log needs. Deliveries do not imply a fork's fields. */
export function logVersionFor(needs: number): number {
  if (needs >= logVersionWithDeliveries) return logVersionMax;
  return Math.max(...logVersions.filter((version) => version < logVersionWithDeliveries));
}

/** Whether a caller with this `Log-Version` header accepts order costs. Earlier releases reject unknown fields. */
export function acceptsCosts(logVersionHeader: string | undefined): boolean {
  return Number(logVersionHeader) >= logVersionWithCosts;
}

/**
 * The body of `POST /log-version`, which allows entries of this version in the catalog's log from now on. The response
 * is 501 while any catalog does not support the version.
 */
export class LogVersionRequest {
  @IntegerProperty({ min: logVersionMin })
  version!: number;
}
