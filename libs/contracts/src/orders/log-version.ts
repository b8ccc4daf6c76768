import { productFieldVersions } from '../products/product-details.js';
import { IntegerProperty } from '../validation/property.js';

import { optionalFields } from './order-content.js';

/**
 * The log format version of `sales` entries. From this version on, the catalog sells an order's stock before the order
 * is written to the order log.
 */
export const logVersionMin = 2;

/**
 * The first log format version that includes the cost of an order. No log ever requires it, because a process can
 * ignore the costs in an entry. It only reserves its number.
 */
export const logVersionWithCosts = 4;

/** The format version that the catalog's log (not the order log) requires once an operator has corrected a toy. */
export const logVersionWithCorrections = 5;

/** The format version that the catalog's log requires after its first delivery. */
export const logVersionWithDeliveries = 100;

/**
 * The table of all log versions. Commands and fields share one sequence of numbers, because a process reports only the
 * highest version that it supports. Stored logs contain these numbers, so a number that is in use never changes.
 *
 * Version 3 is the note of an order. The numbers 6 to 99 are skipped, because older forks have fields with them.
 * Everything new takes the next free number from 101, in a fork too. docs/contributing/extending.md says what to do when
 * a merge brings a number that a fork already uses.
 *
 * @internal
 */
export const logVersions: Readonly<Record<'commands' | 'orders' | 'products', Readonly<Record<string, number>>>> = {
  commands: {
    sales: logVersionMin,
    costs: logVersionWithCosts,
    corrections: logVersionWithCorrections,
    deliveries: logVersionWithDeliveries,
  },
  // The version of a field is declared with the field, where the compiler requires it.
  orders: Object.fromEntries(optionalFields.map(({ field, since }) => [field, since])),
  products: productFieldVersions,
};

const supportedVersions = Object.values(logVersions).flatMap((versions) => Object.values(versions));

/** The highest log version that this release supports. */
export const logVersionMax = Math.max(...supportedVersions);

/**
 * Returns the version that this release supports, for comparison with the one that a log `needs`. Support for version
 * 100 does not imply support for a fork's field from 6 to 99, so a need below 100 is compared only with versions below
 * 100.
 *
 * @internal
 */
export function logVersionFor(needs: number): number {
  if (needs >= logVersionWithDeliveries) return logVersionMax;
  return Math.max(...supportedVersions.filter((version) => version < logVersionWithDeliveries));
}

/**
 * The body of `POST /log-version`, which allows entries of this version in the catalog's log from now on. The response
 * is 501 while any catalog does not support the version.
 */
export class LogVersionRequest {
  @IntegerProperty({ min: logVersionMin })
  version!: number;
}
