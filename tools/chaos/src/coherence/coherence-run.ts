import { toys } from '@toystore/harness';
import { mutantCalled } from '@toystore/simulate/mutants/choose';
import { plant } from '@toystore/simulate/mutants/plant';
import { type LiveCampaign, type LiveOptions, type LiveVerdict, runLive } from '../live-run.js';
import { shop } from '../shopping/shopper.js';
import { ChangeClock } from './change-clock.js';
import { coherenceMutants } from './coherence-mutants.js';
import { readProducts } from './product-reader.js';
import { type FrontendReads, ReadTally } from './read-tally.js';
import { watchRestocks } from './restock-watch.js';

export interface CoherenceOptions extends LiveOptions {
  /** The number of reading connections, spread over the frontends. */
  readonly readers: number;
  /** The run ends after this many responses have been checked. It fails if that takes longer than `secondsMax`. */
  readonly reads: number;
  readonly secondsMax: number;
  /** Mean time from recovery to the next fault, ms. */
  readonly meanGapMs: number;
  /** The name of a bug from `coherenceMutants` to inject into the store. */
  readonly without?: string | undefined;
  /** Called a few times per second with the number of checked responses and of stale ones. */
  readonly onProgress?: (checked: number, stale: number) => void;
}

export interface CoherenceReport extends LiveVerdict {
  readonly seconds: number;
  readonly checked: number;
  readonly stale: number;
  readonly byFrontend: Readonly<Record<string, FrontendReads>>;
  readonly sales: number;
  /** The number of restocks that are known to have been acknowledged. */
  readonly restocks: number;
}

const readsInFlight = 8;
/**
 * The stock per product. It sells out in a few seconds, but exceeds what is usually sold while one read is in flight.
 */
const stock = 12;

/**
 * Runs readers at every frontend and one buyer per product while the catalog and the frontends are killed, paused and
 * partitioned. Each response is checked against the sales and restocks that were acknowledged before its request.
 *
 * Rejects before starting anything if the bug that `options.without` names cannot be injected.
 */
export async function runCoherence(options: CoherenceOptions): Promise<CoherenceReport> {
  const { readers, reads, secondsMax, meanGapMs, without } = options;
  const tally = new ReadTally((wrong) => options.recorder?.broken('Fresh Reads', wrong));
  const changeClock = new ChangeClock();
  let restocks = 0;
  const campaign: LiveCampaign = {
    faults: { victims: ['catalog', 'frontend', 'frontend'], pauseShare: 0.33, cutShare: 0.42, meanGapMs },
    shoppers(shopping, random) {
      const shared = { ...shopping, products: toys, tally, changeClock };
      const buying = toys.map((product, id) => {
        const onSale = (): void => changeClock.noteChange(product, performance.now());
        return shop({ ...shopping, id, random: random.split(), behaviour: { kind: 'buys', product, onSale } });
      });
      const reading = Array.from({ length: readers }, (_, id) => {
        const frontend = shopping.frontends[id % shopping.frontends.length];
        if (frontend === undefined) throw new RangeError('There is no frontend to read from.');
        // Pipelined reads wait behind a miss, often until a partition has ended, and then cannot reveal a stale hit.
        const depth = Math.floor(id / shopping.frontends.length) % 2 === 0 ? 1 : readsInFlight;
        return readProducts({ ...shared, random: random.split(), frontend, depth });
      });
      return [...buying, ...reading, watchRestocks(shared).then((seen) => (restocks = seen))];
    },
    isDone(seconds) {
      options.onProgress?.(tally.checked, tally.wrongCount);
      return tally.checked >= reads || seconds > secondsMax;
    },
    violations() {
      const tooFew = `Only ${tally.checked} of ${reads} reads were checked in ${secondsMax} s: too few for a verdict.`;
      return tally.checked < reads ? [...tally.wrong, tooFew] : tally.wrong;
    },
  };
  const planted = without === undefined ? {} : plant(mutantCalled(coherenceMutants, without));
  // Logging every read would take most of the CPU time.
  const env = { ...options.env, LOG_LEVEL: 'warn', RESTOCK_INTERVAL_MS: '250', ...planted };
  const { verdict, journal, seconds } = await runLive(campaign, { ...options, stock, env });
  const { checked, wrongCount: stale, byFrontend } = tally;
  return { ...verdict, seconds, checked, stale, byFrontend, sales: journal.sales.length, restocks };
}
