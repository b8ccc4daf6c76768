import type { ImpairedMember, ServiceStatus, StatusReport } from './status-report.js';

const slowReadMs = 200;
/** A member's database link is to blame only if most others read this many times as quickly. */
const advantage = 4;

/** Finds the members whose machine has a fault, from the delays that the members have measured. */
export function findImpairedMembers({ services }: StatusReport): Pick<StatusReport, 'impaired'> {
  // The table already shows a member that does not respond.
  const responding = services.filter(({ term }) => term !== null);
  const impaired = responding.flatMap((member): ImpairedMember[] => {
    const others = responding.filter(({ kind, name }) => kind === member.kind && name !== member.name);
    const fault = ownFault(member) ?? databaseFault(member, others) ?? linkFault(member, others);
    return fault === undefined ? [] : [{ name: member.name, message: `${describe(member)} ${fault}` }];
  });
  return impaired.length === 0 ? {} : { impaired };
}

function ownFault({ delays: { stallMs, diskWaitMs } = {} }: ServiceStatus): string | undefined {
  if (stallMs !== undefined)
    return `stalls for most of the time, for up to ${stallMs} ms. Give its machine more CPU or memory`;
  return diskWaitMs === undefined ? undefined : `has waited ${diskWaitMs} ms for its disk. Repair or replace that disk`;
}

function databaseFault({ delays }: ServiceStatus, others: readonly ServiceStatus[]): string | undefined {
  const readMs = delays?.serverReadMs ?? 0;
  const working = others.filter(({ obstacle }) => obstacle === null);
  const quicker = working.filter(
    ({ delays }) => advantage * (delays?.serverReadMs ?? delays?.serverCallMs ?? 0) <= readMs,
  );
  if (readMs < slowReadMs || quicker.length <= working.length / 2) return undefined;
  return `needs ${readMs} ms for a read from the database, unlike ${quicker.map(({ name }) => name).join(' and ')}. Repair its machine's link to the database`;
}

/** A faulty link counts against the end that has more of them, or against both. */
function linkFault(member: ServiceStatus, others: readonly ServiceStatus[]): string | undefined {
  const group = [member, ...others].filter(({ delays }) => delays?.stallMs === undefined);
  const isSlow = (from: ServiceStatus, to: ServiceStatus): boolean => to.name in (from.delays?.callsMs ?? {});
  const endsOf = (one: ServiceStatus): ServiceStatus[] =>
    group.filter((other) => isSlow(one, other) || isSlow(other, one));
  const ends = endsOf(member);
  if (ends.length === 0 || ends.some((other) => endsOf(other).length > ends.length)) return undefined;
  return `has a slow or broken link to ${ends.map(describe).join(' and ')}. Check the network and the firewalls between them`;
}

function describe({ name, url }: ServiceStatus): string {
  return `${name} on ${new URL(url).hostname}`;
}
