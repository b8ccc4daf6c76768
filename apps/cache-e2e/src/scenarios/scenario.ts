import { deepStrictEqual } from 'node:assert';

import type { Instance, TestBed } from '../test-bed.js';

/** A situation in which a simpler implementation serves a stale response or fails a write. */
export interface Scenario {
  readonly title: string;
  /** Runs the scenario, and fails with an AssertionError if the guarantee is violated. */
  run(bed: TestBed): Promise<void>;
  /** Each bug removes one rule of the cache, and must make `run` fail. */
  readonly bugs: readonly PlantedBug[];
}

/** A replacement in the compiled package. The text must occur exactly once in the file. */
export type PlantedBug = readonly [file: string, text: string, replacement: string];

/** Caches the route's response, runs the write, and asserts that the next response has the expected value. */
export async function expectFreshAfter(
  { get, warm }: Instance,
  route: string,
  write: () => Promise<unknown>,
  value: unknown,
): Promise<void> {
  await warm(route);
  await write();
  deepStrictEqual((await get(route)).value, value);
}

/** Requires that the route is served without the cache, and that the reason is logged once. */
export async function expectUncached(bed: TestBed, { get }: Instance, route: string, reason: RegExp): Promise<void> {
  for (let round = 0; round < 3; round++) {
    const { status, isHit } = await get(route);
    deepStrictEqual({ route, status, isHit }, { route, status: 200, isHit: false });
  }
  const lines = bed.logged(new RegExp(`^Shop.${route} is not cached`));
  deepStrictEqual(
    lines.map((line) => reason.test(line) || line),
    [true],
  );
}
