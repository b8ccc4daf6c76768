export { type ChaosOptions, type ChaosReport, runChaos } from './chaos-run.js';
export { runCoherence } from './coherence/coherence-run.js';
export type { Victim } from './faults/fault-plan.js';
