import type { FaultRequest } from '@toystore/contracts';
import { counted } from '../counted.js';
import type { FaultedProcess } from '../faults/process-faults.js';
import type { ServiceStatus } from '../observation/status-report.js';

export function faultLines({ name, pid, faults }: FaultedProcess): string {
  const armed = faults.armed.map((fault) => `  ${Object.values(fault).join(' ')}`);
  const done = [
    ...faults.passages.filter(({ count }) => count > 0).map(({ point, count }) => `${count} × ${point}`),
    ...(faults.blocks > 0 ? [`blocked ${counted(faults.blocks, 'time')}`] : []),
    ...(faults.refusedWrites > 0 ? [`${counted(faults.refusedWrites, 'write')} failed with ENOSPC`] : []),
    ...(faults.failedSyncs > 0 ? [`${counted(faults.failedSyncs, 'sync')} failed`] : []),
    ...(faults.delayedSyncs > 0 ? [`${counted(faults.delayedSyncs, 'sync')} delayed`] : []),
    ...(faults.unsyncedBytes > 0 ? [`a kill would lose ${counted(faults.unsyncedBytes, 'unsynced byte')}`] : []),
  ];
  return [
    armed.length === 0 ? `${name} (pid ${pid}): nothing is armed.` : `${name} (pid ${pid}), armed:`,
    ...armed,
    `  so far: ${done.length === 0 ? 'nothing' : done.join(', ')}`,
    ...(armed.length === 0 ? [] : [`To clear the faults: npm run lab -- fault ${name} clear`]),
  ].join('\n');
}

export function armedLines(services: readonly ServiceStatus[]): readonly string[] {
  const lines = services.flatMap(({ name, armed = [] }) =>
    armed.map((fault) => `Armed in ${name}: ${describeFault(fault)}.`),
  );
  return lines.length === 0 ? [] : [...lines, 'To disarm every fault: npm run lab -- mend'];
}

/** Formats a fault as the arguments of the `fault` command that arm it. */
function describeFault({ kind, ...settings }: FaultRequest): string {
  const options = Object.entries(settings).filter(([, value]) => value !== undefined);
  return [kind, ...options.map(([name, value]) => `--${name} ${value}`)].join(' ');
}
