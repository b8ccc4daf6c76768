import { setTimeout as sleep } from 'node:timers/promises';
import type { TestServer } from '@toystore/harness';
import { LabError, type LocalStore } from '@toystore/lab';
import { pause } from '../pause.js';
import type { ProcessFaults } from './process-faults.js';
import type { Fault } from './fault-plan.js';
import type { Outage } from './outage.js';

/** How long a restarted process may take to become ready on a busy machine. Recovery is normally much faster. */
export const recoveryLimitMs = 600_000;
const retryMs = 100;
const signsOfDeath: ReadonlySet<string> = new Set(['no-answer', 'already-dead', 'start-failed']);

/**
 * Injects faults into a running store, one at a time, until they run out or it is stopped. The store recovers fully
 * before the next fault and before this returns: killed processes are restarted and partitions are healed. Partitions
 * require a store that was started with `faults`.
 */
export async function injectFaults(
  store: LocalStore,
  faults: Iterator<Fault>,
  { stop, server }: { readonly stop: AbortSignal; readonly server?: TestServer | undefined },
): Promise<Outage[]> {
  const done: Outage[] = [];
  for (;;) {
    const next = faults.next();
    if (next.done === true) return done;
    const fault = next.value;
    await pause(fault.gapMs, stop);
    if (stop.aborted) return done;
    if (fault.victim === 'server') {
      done.push(await crashServer(store, fault, { stop, server }));
      continue;
    }
    const names = await namesOf(store, fault);
    const counterparts = fault.kind === 'cut' ? counterpartsOf(store, fault, names) : [];
    const fromMs = performance.now();
    await inflict(store, fault, { names, counterparts, stop });
    await store.waitUntilReady({ limitMs: recoveryLimitMs, names: [...names, ...counterparts] });
    done.push({ fault, names, counterparts, fromMs, untilMs: performance.now() });
  }
}

/**
 * Crashes PostgreSQL or etcd as a power failure would, so that acknowledged writes survive only if they were on disk.
 */
async function crashServer(
  store: LocalStore,
  fault: Fault,
  { stop, server }: { readonly stop: AbortSignal; readonly server: TestServer | undefined },
): Promise<Outage> {
  if (server === undefined)
    throw new TypeError('This store keeps its log on local disk, so there is no server to crash.');
  const fromMs = performance.now();
  await server.crash();
  await pause(fault.downMs, stop);
  await server.restart();
  await store.waitUntilReady({ limitMs: recoveryLimitMs });
  return { fault, names: ['server'], counterparts: [], fromMs, untilMs: performance.now() };
}

interface Targets {
  readonly names: readonly string[];
  readonly counterparts: readonly string[];
  readonly stop: AbortSignal;
}

/** Resolves when the fault is over: after its duration, or earlier if the run ends. */
async function inflict(store: LocalStore, fault: Fault, { names, counterparts, stop }: Targets): Promise<void> {
  switch (fault.kind) {
    case 'kill':
      await Promise.all(names.map((name) => store.kill(name, 'SIGKILL')));
      await pause(fault.downMs, stop);
      for (const name of names) store.start(name);
      return;
    case 'pause':
      for (const name of names) await store.pause(name);
      await pause(fault.downMs, stop);
      for (const name of names) store.resume(name);
      return;
    case 'suffer':
      await Promise.all(names.map((name) => armFaults(store, name, fault.ailment)));
      await pause(fault.downMs, stop);
      await Promise.all(names.map((name) => disarmFaults(store, name)));
      return;
    case 'cut': {
      const { loss, refuse } = fault;
      for (const victim of names) {
        for (const other of counterparts) {
          const [a, b] = loss === 'to-victim' ? [other, victim] : [victim, other];
          await store.cut(a, b, { oneWay: loss !== 'both-ways', refuse });
        }
      }
      await pause(fault.downMs, stop);
      await store.heal();
      return;
    }
  }
}

/** Enables the injected faults in the named process. Stops early if the process dies. */
async function armFaults(store: LocalStore, name: string, faults: ProcessFaults): Promise<void> {
  for (const fault of faults) if (!(await unlessItDies(() => store.fault(name, fault)))) return;
}

/** Restarts the process if it has died, or else clears its injected faults. Resolves when the process is ready. */
async function disarmFaults(store: LocalStore, name: string): Promise<void> {
  const isDead = (): boolean => store.services.some((service) => service.name === name && service.state === 'dead');
  const ready = (): Promise<void> => store.waitUntilReady({ limitMs: recoveryLimitMs, names: [name] });
  while (!isDead()) {
    if (!(await unlessItDies(() => store.fault(name, { kind: 'clear' })))) await sleep(retryMs);
    // An injected fsync failure from just before the faults were cleared may still crash the process.
    else if (await unlessItDies(ready)) return;
  }
  store.start(name);
  await ready();
}

/** Returns false if the process has died, or does not respond because it has stalled or is about to die. */
async function unlessItDies(request: () => Promise<unknown>): Promise<boolean> {
  try {
    await request();
    return true;
  } catch (error) {
    if (error instanceof LabError && signsOfDeath.has(error.code)) return false;
    throw error;
  }
}

function namesOfKind(store: LocalStore, kind: 'order' | 'frontend' | 'catalog'): string[] {
  return store.services.filter(({ spec }) => spec.kind === kind).map(({ name }) => name);
}

async function namesOf(store: LocalStore, { victim, which }: Fault): Promise<string[]> {
  const orders = namesOfKind(store, 'order');
  switch (victim) {
    case 'server':
      return [];
    case 'all-orders':
      return orders;
    case 'catalog': {
      const catalogs = namesOfKind(store, 'catalog');
      const leading = catalogs.length > 1 ? (await store.status()).catalogLeader : null;
      return [leading ?? choose(catalogs, which)];
    }
    case 'frontend':
      return [choose(namesOfKind(store, 'frontend'), which)];
    case 'leader':
    case 'follower': {
      const { leader } = await store.status();
      // While there is no leader, any replica can be the victim.
      if (victim === 'leader' && leader !== null) return [leader];
      const followers = orders.filter((name) => name !== leader);
      return [choose(followers, which)];
    }
  }
}

type Partition = Extract<Fault, { readonly kind: 'cut' }>;

function counterpartsOf(store: LocalStore, { victim, from }: Partition, names: readonly string[]): string[] {
  const kinds = { orders: 'order', catalog: 'catalog', frontends: 'frontend' } as const;
  // A leading catalog that is partitioned from the order replicas is also partitioned from the standby catalogs. Caches
  // can still request leases from it.
  const standbys = victim === 'catalog' && from === 'orders' ? namesOfKind(store, 'catalog') : [];
  return [...namesOfKind(store, kinds[from]), ...standbys].filter((name) => !names.includes(name));
}

function choose(names: readonly string[], which: number): string {
  const chosen = names[Math.min(names.length - 1, Math.floor(which * names.length))];
  if (chosen === undefined) throw new RangeError('The fault has no target: the store has no such process.');
  return chosen;
}
