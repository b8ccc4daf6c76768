import type { Recording } from '@toystore/contracts/recording';
import type { Simulation } from '../campaign/campaign.js';
import { Recorder } from './recorder.js';

/** Runs a plan once more, for its recording. */
export async function recordSchedule(
  simulation: Pick<Simulation, 'run'>,
  plan: unknown,
  header: Pick<Recording, 'title' | 'command'>,
): Promise<Recording> {
  const recorder = new Recorder();
  const { breach, sequence = [] } = await simulation.run(plan, { record: true, recorder });
  // A simulation that takes no notice of the recorder still has its lines to show.
  if (recorder.isEmpty) for (const line of sequence) recorder.note(line);
  if (breach !== undefined) recorder.broken(breach.promise, breach.detail.replace(`${breach.promise}: `, ''));
  return recorder.finish({ ...header, world: 'virtual' });
}
