import type { Breakage } from '@toystore/contracts';
import { commandsForStore } from './commands-for-store.js';
import type { StoreTraits } from './store-traits.js';

const killingLeader: Breakage = {
  key: 'l',
  title: 'Kill the leader',
  what: 'Another replica becomes the leader within a few tenths of a second and completes the orders in flight.',
  command: 'npm run lab -- kill leader',
  order: { kind: 'kill', name: 'leader', signal: 'KILL' },
};

const pausingLeader: Breakage = {
  key: 'p',
  title: 'Pause the leader',
  what: 'The leader freezes without noticing. The others elect a new one, and the old one resumes as a follower.',
  command: 'npm run lab -- pause leader',
  order: { kind: 'pause', name: 'leader' },
};

const unavailablePause: Breakage = {
  ...pausingLeader,
  what: 'Not available on Windows, which cannot pause a process.',
};

const killingCatalog: Breakage = {
  key: 'c',
  title: 'Kill the catalog',
  what: 'Sales stop. The cache stops serving within two seconds, because it could miss an invalidation.',
  command: 'npm run lab -- kill catalog-leader',
  order: { kind: 'kill', name: 'catalog-leader', signal: 'KILL' },
};

const killingLeadingCatalog: Breakage = {
  ...killingCatalog,
  what: 'Another catalog takes over. Sales wait for the failover, and then until no cache can serve stale stock.',
};

const killingFrontend: Breakage = {
  key: 'f',
  title: 'Kill the frontend',
  what: 'This page stops updating, because that frontend serves it. Shoppers switch to another frontend if there is one.',
  command: 'npm run lab -- kill frontend',
  order: { kind: 'kill', name: 'frontend', signal: 'KILL' },
};

/**
 * Partitions the leader from the other replicas. This fault is not offered if PostgreSQL or etcd stores the log,
 * because the leader then does not depend on them.
 */
const isolating: Breakage = {
  key: 'n',
  title: 'Cut the leader off',
  what: 'The leader runs but reaches no other replica. It cannot commit without a majority, and the others elect a new one.',
  command: 'npm run lab -- cut leader replicas',
  order: { kind: 'cut', a: 'leader', b: 'replicas', oneWay: false, refuse: false },
};

const killBeforeResponse: Breakage = {
  key: 'a',
  title: 'Kill it before it responds',
  what: 'The leader places the next order and dies before it responds. The shopper retries and gets the same order number.',
  command: 'npm run lab -- fault leader kill --at before-reply',
  order: { kind: 'fault', name: 'leader', order: { kind: 'kill', at: 'before-reply' } },
};

const repair: Breakage = {
  key: 'm',
  title: 'Repair everything',
  what: 'Starts dead processes, resumes paused ones, heals partitions and disarms faults. Replicas that fell behind catch up.',
  command: 'npm run lab -- mend',
  order: { kind: 'mend' },
};

/**
 * Lists the faults that the lab page can inject into this store, and the repair action, each with its keyboard
 * shortcut.
 */
export function faultShortcuts({
  dataDir,
  hasFaults,
  isOnServer,
  hasStandbyCatalogs,
  canPause = true,
}: StoreTraits): readonly Breakage[] {
  const all = [
    killingLeader,
    canPause ? pausingLeader : unavailablePause,
    hasStandbyCatalogs ? killingLeadingCatalog : killingCatalog,
    killingFrontend,
    ...(hasFaults && !isOnServer ? [isolating] : []),
    ...(hasFaults ? [killBeforeResponse] : []),
    repair,
  ];
  return all.map((breakage) => ({ ...breakage, command: commandsForStore(breakage.command, { dataDir }) }));
}
