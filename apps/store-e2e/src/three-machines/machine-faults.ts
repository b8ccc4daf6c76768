import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { addressOf, type Deployment, machines, spare } from './deployment.js';
import type { Operator } from './operator.js';

interface Site {
  readonly store: Deployment;
  readonly operator: Operator;
  readonly sick: number;
  /** The other end of a fault that affects one link. */
  readonly other: number;
}

export interface MachineFault {
  readonly title: string;
  /** The engine without which the fault does not exist. */
  readonly needs?: 'PostgreSQL';
  /** The engines on which the fault leaves nothing for `status` to report. */
  readonly isInvisibleOn?: readonly string[];
  /** Whether the fault counts against either end of a link. */
  readonly isLink?: true;
  readonly rampMs?: number;
  /** Applies the fault, and resolves to its repair. */
  apply(site: Site): Promise<() => Promise<unknown>>;
}

const servicePorts = '{ 5432, 8080-8099 }';
const peersOf = (sick: number): number[] => machines.filter((machine) => machine !== sick);

async function firewall({ store, sick }: Site, rules: { input?: string; output?: string }) {
  const chains = Object.entries(rules).map(
    ([hook, match]) =>
      `chain ${hook} { type filter hook ${hook} priority 0; ${hook === 'input' ? 'iif' : 'oif'} eth0 ${match} drop; };`,
  );
  await store.shell(sick, `PATH=$PATH:/usr/sbin nft 'table ip fault { ${chains.join(' ')} }'`);
  return () => store.shell(sick, 'PATH=$PATH:/usr/sbin nft delete table ip fault');
}

async function forgetConnections(site: Site) {
  const open = (await site.store.shell(site.sick, 'ss -Htn state established')).matchAll(/:(\d+) +([\d.]+):(\d+)/g);
  const tuples = [...open]
    .filter(([, , address]) => address !== addressOf(254))
    .map(([, own, address, port]) => `${own} . ${address} . ${port}`);
  return firewall(site, {
    input: `tcp dport . ip saddr . tcp sport { ${tuples.join(', ')} }`,
    output: `tcp sport . ip daddr . tcp dport { ${tuples.join(', ')} }`,
  });
}

async function slowLinks({ store, sick }: Site, to: readonly number[], rampMs: number) {
  const program = fileURLToPath(new URL('delay-packets.py', import.meta.url));
  const delay = store.spawn(sick, ['python3', program, '2', String(rampMs / 1000)]);
  await once(delay.stdout as NodeJS.ReadableStream, 'data');
  const routes = to.map((place) => `ip route add ${addressOf(place)} dev slow src ${addressOf(sick)}`);
  await store.shell(sick, ['ip link set slow up', ...routes].join(' && '));
  return () => (delay.kill(), once(delay, 'exit'));
}

/** The link slows gradually, so that its connections stay open and the machine is never isolated. */
async function breakOneLinkAndSlowTheOther(site: Site, rampMs: number) {
  const repairs = [
    await firewall(site, { input: `ip saddr ${addressOf(site.other)}` }),
    await slowLinks(site, peersOf(site.sick), rampMs),
  ];
  return () => Promise.all(repairs.map((repair) => repair()));
}

async function hangDisk({ operator, sick }: Site) {
  const members = [`order-${sick}`, `catalog-${sick}`];
  for (const member of members) await operator.call(member, 'POST', '/faults', { kind: 'slow-sync', ms: 30_000 });
  return () => Promise.all(members.map((member) => operator.call(member, 'DELETE', '/faults')));
}

async function stopMostOfTheTime({ store, sick }: Site) {
  let timer: NodeJS.Timeout;
  const toggle = (isStopped: boolean): void => {
    store.signal(sick, isStopped ? 'SIGSTOP' : 'SIGCONT');
    timer = setTimeout(toggle, isStopped ? 900 : 100, !isStopped);
  };
  toggle(true);
  return async () => {
    clearTimeout(timer);
    store.signal(sick, 'SIGCONT');
  };
}

async function switchOff({ store, sick }: Site) {
  await store.powerOff(sick);
  return () => store.network.repair(sick).then(() => store.start(sick));
}

export const machineFaults: readonly MachineFault[] = [
  { title: 'inbound traffic is dropped', apply: (site) => firewall(site, { input: `tcp dport ${servicePorts}` }) },
  { title: 'outbound traffic is dropped', apply: (site) => firewall(site, { output: `tcp dport ${servicePorts}` }) },
  {
    title: 'one other machine is unreachable',
    isLink: true,
    apply: (site) =>
      firewall(site, { input: `ip saddr ${addressOf(site.other)}`, output: `ip daddr ${addressOf(site.other)}` }),
  },
  { title: 'open connections are forgotten', isInvisibleOn: ['Raft', 'PostgreSQL'], apply: forgetConnections },
  ...[0, 15_000].flatMap((rampMs): MachineFault[] => {
    const how = rampMs === 0 ? 'suddenly' : 'gradually';
    return [
      {
        title: `the link to the peers slows ${how}`,
        rampMs,
        apply: (site) => slowLinks(site, peersOf(site.sick), rampMs),
      },
      {
        title: `the link to the database slows ${how}`,
        rampMs,
        needs: 'PostgreSQL',
        apply: (site) => slowLinks(site, [spare], rampMs),
      },
    ];
  }),
  {
    title: 'one link breaks and the other slows',
    rampMs: 15_000,
    apply: (site) => breakOneLinkAndSlowTheOther(site, 15_000),
  },
  { title: 'the disk hangs', isInvisibleOn: ['PostgreSQL'], apply: hangDisk },
  { title: 'the processes are stopped for nine tenths of the time', apply: stopMostOfTheTime },
  { title: 'the power is switched off', apply: switchOff },
];
