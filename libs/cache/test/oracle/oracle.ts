import { Prng } from '../../src/testing/prng.js';
import { combinationsOf, mustLoad, namesOf, type Combination } from './combinations.js';
import { hasLease, platforms, until, withInstances, type Instance, type Platform } from './deployment.js';
import { modes, neverMs, type Mode } from './modes.js';
import { callers, Observer, type Visit } from './observer.js';
import { readers, type Path, type Reader } from './readers.js';
import { createRow, spellings } from './row.js';
import { timings } from './timings.js';
import { writes } from './writes.js';

interface Run {
  readonly mode: Mode;
  readonly platform: Platform;
  readonly seed: number;
  readonly databaseUrl: string;
}

/** Nested loads may need a few rounds to stop. */
const roundsMax = 8;

const describe = (name: string, { violations }: Observer): string[] =>
  [...violations].map(([violation, detail]) => `[${violation}] ${name}: ${detail}`);

/**
 * Selects a reader's combinations for one platform. To bound the time, each runs on one platform that is picked at
 * random, and each write has one combination with another spelling.
 */
function select({ mode, platform }: Run, reader: Reader, prng: Prng): Combination[] {
  const all = combinationsOf(mode, reader);
  const respelled = namesOf(writes).flatMap(
    (write) => prng.pick(all.filter((each) => each.write === write && each.spelling !== 'the same ID')) ?? [],
  );
  return [...all.filter(({ spelling }) => spelling === 'the same ID'), ...respelled].filter(
    () => prng.pick(platforms) === platform,
  );
}

/** Runs one combination, with callers and instances that are picked at random. */
async function checkWrite(combination: Combination, instances: readonly Instance[], prng: Prng): Promise<string[]> {
  const { reader, write, target, timing, spelling } = combination;
  const observer = new Observer(createRow(reader));
  const [id, writtenId] = spellings[spelling](observer.row.number);
  const [instance, writer, caller] = [prng.pick(instances), prng.pick(instances), prng.pick(callers)];
  const offset = prng.pick([...reader.paths.keys()]);
  const first = { instance, id, offset, ...caller };
  const otherCaller = prng.pick(callers.filter((each) => each !== caller));
  const second = { instance, id, offset: (offset + 1) % reader.paths.length, ...otherCaller };
  const elsewhere = prng.pick(instances.filter((each) => each !== instance));
  const all = [first, second, ...(elsewhere ? [{ ...first, instance: elsewhere }] : [])];

  await timings[timing]({
    observer,
    first,
    second,
    all,
    write: () => observer.write(writer, write, target, writtenId),
  });
  await observer.readEach(all);

  return describe(`${reader.name} | ${write} of the ${target} | ${timing} | ${spelling}`, observer);
}

async function readUntilLoadsStop(mode: Mode, observer: Observer, visits: readonly Visit[]): Promise<void> {
  const { row } = observer;
  let hasLoaded = true;
  for (let round = 0; round < 2 || (hasLoaded && round < roundsMax);) {
    await until(() => visits.every(({ instance }) => hasLease(instance)));
    let hasLapsed = false;
    hasLoaded = false;
    for (const visit of visits) {
      const { loads } = row;
      await observer.read(visit);
      hasLapsed ||= !hasLease(visit.instance);
      if (!mustLoad(mode, row.reader.paths[visit.offset] as Path)) hasLoaded ||= row.loads > loads;
      else if (row.loads === loads) observer.violations.set('unsafe hit', 'a read did not load');
    }
    // An instance without a lease has to load, so such a round shows nothing.
    if (!hasLapsed) round += 1;
  }
  if (hasLoaded)
    observer.violations.set('endless loads', `still loading ${[...new Set(visits.map(({ id }) => id))].join(' and ')}`);
}

/** Lets every caller read on every instance, then without permission, and then under two spellings of the ID. */
async function checkWithoutWrites(mode: Mode, reader: Reader, instances: readonly Instance[]): Promise<string[]> {
  const row = createRow(reader);
  const observer = new Observer(row);
  const [id, otherId] = spellings['a writer with leading zeros'](row.number);
  const visits = instances.flatMap((instance) =>
    callers.flatMap((caller) => reader.paths.map((_, offset): Visit => ({ instance, offset, id, ...caller }))),
  );
  await readUntilLoadsStop(mode, observer, visits);
  row.isForbidden = true;
  await observer.readEach(visits.slice(0, callers.length));
  row.isForbidden = false;
  const respelled = visits.slice(0, reader.paths.length).flatMap((visit) => [visit, { ...visit, id: otherId }]);
  await readUntilLoadsStop(mode, observer, respelled);
  return describe(`${reader.name} | no write`, observer);
}

/** Returns the violations of each combination that has run. */
export async function runOracle(run: Run): Promise<string[][]> {
  const { mode, platform, seed, databaseUrl } = run;
  const included = readers.filter((reader) => combinationsOf(mode, reader).length > 0);
  const setup = await modes[mode]({ fillTimeoutMs: neverMs }, databaseUrl);
  return withInstances(setup, platform, included, async (instances) => {
    const results = await Promise.all(included.map((reader) => checkWithoutWrites(mode, reader, instances)));
    await Promise.all(
      included.map(async (reader) => {
        const prng = new Prng(seed * readers.length + readers.indexOf(reader));
        for (const each of select(run, reader, prng)) results.push(await checkWrite(each, instances, prng));
      }),
    );
    return results;
  });
}
