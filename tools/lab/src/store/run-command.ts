import { Lessons, simulatorRules } from '@toystore/demo/lessons';
import { tourOf, tourStep } from '@toystore/demo/tour';
import type { LabCommand } from '../control/lab-command.js';
import { parseFaultCommand } from '../faults/process-faults.js';
import { faultShortcuts } from '../hints/fault-shortcuts.js';
import { suggestionsFor } from '../hints/suggestions.js';
import { markRetired } from '../moving/retirement.js';
import { runDataCommand } from './data-command.js';
import { labViewOf } from './lab-view.js';
import type { LocalStore } from './local-store.js';

const lessons = new Lessons(simulatorRules(new URL('../../../simulate/dist/main.js', import.meta.url)));

/** Executes a command from the control endpoint, and resolves to the body of its JSON response. */
export async function runCommand(
  store: LocalStore,
  command: LabCommand,
  onNotice: (message: string) => void = () => undefined,
): Promise<unknown> {
  switch (command.kind) {
    case 'kill':
      return store.kill(command.name, command.signal);
    case 'start':
      return command.name === undefined
        ? { started: await store.startAndWait() }
        : (await store.startAndWait([command.name]))[0];
    case 'suggestions':
      return { suggestions: suggestionsFor(store), breakages: faultShortcuts(store) };
    case 'pause':
      return store.pause(command.name);
    case 'resume':
      return store.resume(command.name);
    case 'cut':
      return store.cut(command.a, command.b, { oneWay: command.oneWay, refuse: command.refuse });
    case 'mend':
      return store.mend();
    case 'watch':
      return labViewOf(store);
    case 'fault':
      return store.fault(command.name, parseFaultCommand(command.order));
    case 'export': {
      if (!command.down) return runDataCommand(store, command);
      const report = await store.export(command.file, { withoutOrders: true });
      markRetired(store.dataDir, { by: 'export --down', orders: report.orders }, onNotice);
      void store.stop();
      return report;
    }
    case 'heal':
      return store.heal(command.pair);
    case 'message-trace':
      return { replicas: await store.messageTraces(command.sinceMs) };
    case 'tour':
      return command.step === undefined
        ? { steps: tourOf(store).map(({ id, title, look, why }) => ({ id, title, look, why })) }
        : tourStep(command.step).run(store);
    case 'rules':
      return lessons.ask(command.name);
    case 'traffic':
      // Stopping the simulated shoppers can take a while, so it is not awaited. `LabView` reports its progress.
      if (command.wish === 'stop') void store.traffic.stop();
      else store.traffic.start(command.wish);
      return labViewOf(store);
    case 'down':
      // The stop is not awaited, because it closes the control endpoint, which first waits for this response.
      void store.stop();
      return { pid: process.pid };
    default:
      return runDataCommand(store, command);
  }
}
