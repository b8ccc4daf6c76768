import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { requireNotRetired, RetiredStoreError, retirementFileName } from '@toystore/service';
import { counted } from '../counted.js';
import { LabError } from '../lab-error.js';
import { Housekeeping } from '../supervision/housekeeping.js';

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

/** Throws if the store in the folder continues elsewhere. Each member also checks that when it starts by itself. */
export function requireNoRetirement(dataDir: string): void {
  try {
    requireNotRetired(dataDir);
  } catch (cause) {
    throw cause instanceof RetiredStoreError ? new LabError('data-folder', cause.message, { cause }) : cause;
  }
}
