export { type ChaosOptions, type ChaosReport, runChaos } from './live/chaos-run.js';
export { runCoherence } from './live/coherence/coherence-run.js';
export type { Victim } from './live/faults/fault-plan.js';
