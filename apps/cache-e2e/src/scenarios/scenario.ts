import { deepStrictEqual } from 'node:assert';

import type { Instance, TestBed } from '../test-bed.js';

/** A test case in which a naive cache would serve a stale response or fail a write. */
export interface Scenario {
  readonly title: string;
  /** Runs the scenario. Rejects with an AssertionError if the cache misbehaves, such as by serving stale data. */
  run(bed: TestBed): Promise<void>;
  /** Each bug removes one rule of the cache, and must make `run` fail. */
  readonly bugs: readonly PlantedBug[];
}

/** A bug that is injected by replacing `text`, which must occur exactly once, in a file of the compiled package. */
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
