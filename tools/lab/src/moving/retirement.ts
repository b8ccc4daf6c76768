import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { counted } from '../counted.js';
import { readIfPresent } from '../read-if-present.js';
import { Housekeeping } from '../supervision/housekeeping.js';

/** Marks a data folder whose store may continue elsewhere. It contains a sentence that describes the event. */
export const retirementFileName = 'store-retired';

interface Retirement {
  readonly by: 'export --down' | 'import --replace';
  readonly orders: number;
}

/** Never throws, because a store whose disk is full must still be exported and stopped. */
export function markRetired(dataDir: string, { by, orders }: Retirement, warn: (message: string) => void): void {
  const event = `It had ${counted(orders, 'order')} when ${by} retired it at ${new Date().toISOString()}.`;
  new Housekeeping(warn).run(`${dataDir} cannot be marked as retired`, () =>
    writeFileSync(join(dataDir, retirementFileName), `${event}\n`, { flush: true }),
  );
}

export function clearRetirement(dataDir: string): void {
  rmSync(join(dataDir, retirementFileName), { force: true });
}

export function retirementWarnings(dataDir: string): readonly string[] {
  const event = readIfPresent(join(dataDir, retirementFileName));
  if (event === undefined) return [];
  return [
    `THE STORE IN ${dataDir} WAS RETIRED. ${event.trim()} If you have imported its export, start the new store instead, or both will issue the same order numbers.`,
  ];
}
