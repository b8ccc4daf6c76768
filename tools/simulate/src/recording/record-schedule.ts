import type { Recording } from '@toystore/demo/recording';
import type { Simulation } from '../campaign/campaign.js';
import { Recorder } from './recorder.js';

/** Reruns a simulation from its `plan`, and records its events for playback. */
export async function recordSchedule(
  simulation: Pick<Simulation, 'run'>,
  plan: unknown,
  header: Pick<Recording, 'title' | 'command'>,
): Promise<Recording> {
  const recorder = new Recorder();
  const { breach, sequence = [] } = await simulation.run(plan, { record: true, recorder });
  // If the simulation does not support the recorder, record its text lines instead.
  if (recorder.isEmpty) for (const line of sequence) recorder.note(line);
  if (breach !== undefined) recorder.broken(breach.promise, breach.detail.replace(`${breach.promise}: `, ''));
  return recorder.finish({ ...header, world: 'virtual' });
}
