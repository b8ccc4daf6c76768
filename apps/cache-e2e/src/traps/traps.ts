import { attributionTraps } from './attribution-traps.js';
import { barrierTraps } from './barrier-traps.js';
import { inputTraps } from './input-traps.js';
import { schemaTraps } from './schema-traps.js';
import { sharingTraps } from './sharing-traps.js';
import { TestBed, type Build, type Server } from '../test-bed.js';
import type { Trap } from './trap.js';

export const traps: readonly Trap[] = [
  ...barrierTraps,
  ...attributionTraps,
  ...sharingTraps,
  ...inputTraps,
  ...schemaTraps,
];

/** Runs a test case (`trap`) against a build of the cache package, in a new database. */
export async function attempt(trap: Trap, build: Build, server: Server): Promise<void> {
  const bed = await TestBed.open(build, server);
  await trap.run(bed).finally(() => bed.close());
}
