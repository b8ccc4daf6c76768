import type { LocalStore } from '@toystore/lab';
import type { Fault } from '../../faults/fault-plan.js';
import { injectFaults } from '../../faults/nemesis.js';
import { pause } from '../../pause.js';
import type { CalmPair, Evaluation, Kill, Sighting } from '../evaluation.js';
import { describeKill } from './kills.js';
import { pool } from './pool.js';
import type { Step } from './schedule.js';
import type { Measurement, Shoppers } from './shoppers.js';
import { fetchStatus, firstLookUp, pollStatus } from './sightings.js';

/** The kills have their own store, because a restarted replica is cold and would slow the other measurements down. */
export type Stores = Readonly<Record<Step['store'], LocalStore>>;

export interface ExperimentOptions {
  /** The probabilities that a query is followed by an order, in ascending order. */
  readonly probs: readonly number[];
  readonly clients: number;
  /** The duration of each step without a kill. */
  readonly stepSeconds: number;
  /** Ends the evaluation early. The measurements so far are still checked and reported. */
  readonly stop: AbortSignal;
}

type StepResult = Measurement & Pick<Step, 'store'> & Partial<Pick<Sighting, 'hits' | 'lookUps'>>;

/** How long the shoppers continue after a killed replica has recovered. */
const afterRecoveryMs = 500;

/** Runs the steps of an evaluation, and collects their results. */
export class Experiment {
  private readonly steps: StepResult[] = [];
  private readonly kills: Kill[] = [];
  private readonly sightings: Sighting[] = [];

  constructor(
    private readonly stores: Stores,
    private readonly shoppers: Shoppers,
    private readonly options: ExperimentOptions,
  ) {}

  async run(step: Step, seed: number): Promise<void> {
    const { clients, stepSeconds, stop } = this.options;
    if (stop.aborted) return;
    if (step.store === 'withKills') return this.runWithKill(step, seed);
    const { store, prob } = step;
    const { url } = this.stores[store];
    const before = await fetchStatus(url);
    const measurement = await this.shoppers.run({ url, clients, prob, seconds: stepSeconds, seed }, stop);
    const after = await fetchStatus(url);
    this.steps.push({ ...measurement, store, hits: after.hits - before.hits, lookUps: after.lookUps - before.lookUps });
  }

  results(): Pick<Evaluation, 'calm' | 'disturbed'> {
    const { probs } = this.options;
    return {
      calm: probs.flatMap((prob) => this.calmPair(prob) ?? []),
      disturbed: {
        runsByKill: this.steps.filter(({ store }) => store === 'withKills').map(({ run }) => run),
        runs: probs.toReversed().flatMap((prob) => pool(this.stepsAt('withKills', prob)) ?? []),
        kills: this.kills,
        sightings: this.sightings,
      },
    };
  }

  /** The shoppers run from before the kill until after the recovery, so they observe the whole outage. */
  private async runWithKill({ prob, fault }: Extract<Step, { fault: Fault }>, seed: number): Promise<void> {
    const store = this.stores.withKills;
    const end = new AbortController();
    const stop = AbortSignal.any([end.signal, this.options.stop]);
    const polling = pollStatus(store.url, stop);
    const killing = firstLookUp(store.url, stop).then(() => injectFaults(store, [fault].values(), { stop }));
    const shopping = this.shoppers.run({ url: store.url, clients: this.options.clients, prob, seed }, stop);
    const activities = [shopping, killing.then(() => pause(afterRecoveryMs, stop))];
    await Promise.allSettled(activities.map((activity) => activity.finally(() => end.abort())));
    const [measurement, outages, sightings] = await Promise.all([shopping, killing, polling]);
    this.steps.push({ ...measurement, store: 'withKills' });
    this.kills.push(...outages.map((outage) => describeKill(outage, { runs: [measurement.run], sightings })));
    this.sightings.push(...sightings);
  }

  private calmPair(prob: number): CalmPair | undefined {
    const cached = this.stepsAt('withCache', prob);
    const [withCache, withoutCache] = [pool(cached), pool(this.stepsAt('withoutCache', prob))];
    if (withCache === undefined || withoutCache === undefined) return undefined;
    const hits = cached.reduce((sum, step) => sum + (step.hits ?? 0), 0);
    const lookUps = cached.reduce((sum, step) => sum + (step.lookUps ?? 0), 0);
    const hitShare = lookUps === 0 ? null : Math.round((hits / lookUps) * 1_000) / 1_000;
    return { prob, withCache, withoutCache, hitShare, lookUps };
  }

  private stepsAt(store: Step['store'], prob: number): readonly StepResult[] {
    return this.steps.filter((step) => step.store === store && step.run.prob === prob);
  }
}
