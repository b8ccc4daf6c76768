import type { Machine } from './evaluation.js';

const cpuShareMax = 0.75;

/** Returns a warning if other programs competed for the processors when the evaluation began. */
export function loadWarning({ cores, loadBefore, cpuShareBefore }: Machine): string | undefined {
  if (loadBefore <= cores && cpuShareBefore <= cpuShareMax) return undefined;
  const load = loadBefore > 0 ? `, load average ${loadBefore} on ${cores} cores` : '';
  return `Warning: the machine was busy before the run (CPU usage ${Math.round(cpuShareBefore * 100)} %${load}), so the times may be much longer than usual. Repeat the run on an idle machine.`;
}
