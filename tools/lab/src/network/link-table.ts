/**
 * A requested partition between two processes. With `oneWay`, only traffic from `a` to `b` is affected. With `refuse`,
 * connections are refused instead of hanging.
 */
export interface Cut {
  readonly a: string;
  readonly b: string;
  readonly oneWay: boolean;
  readonly refuse: boolean;
}

export interface ProcessPair {
  readonly a: string;
  readonly b: string;
}

interface Direction {
  readonly from: string;
  readonly to: string;
}

interface FaultyDirection extends Direction {
  readonly fault: 'hold' | 'refuse';
}

/** The directions that have a fault. All other directions work normally. */
export type LinkTable = readonly FaultyDirection[];

export const healthyNetwork: LinkTable = [];

/** What happens to the connections that `from` opens to `to`. */
export interface LinkCondition {
  /** New connections are refused, and open ones are reset. */
  readonly refused: boolean;
  /** Bytes from the connecting process, including its connection attempts, are held back. */
  readonly forwardHeld: boolean;
  /** Bytes from the called process are held back. */
  readonly backHeld: boolean;
}

/**
 * Adds a partition to the existing ones. A direction that already has a fault gets the new one, and other directions
 * are unchanged.
 */
export function addCut(table: LinkTable, { a, b, oneWay, refuse }: Cut): LinkTable {
  const fault = refuse ? 'refuse' : 'hold';
  const broken: FaultyDirection[] = [
    { from: a, to: b, fault },
    ...(oneWay ? [] : [{ from: b, to: a, fault } as const]),
  ];
  return [...table.filter((old) => !broken.some((direction) => isSame(old, direction))), ...broken];
}

/** Removes the faults in both directions between the pair, or all faults if no pair is given. */
export function removeCuts(table: LinkTable, pair?: ProcessPair): LinkTable {
  return pair === undefined ? healthyNetwork : table.filter((direction) => !isBetween(direction, pair));
}

export function isCut(table: LinkTable, pair: ProcessPair): boolean {
  return table.some((direction) => isBetween(direction, pair));
}

/**
 * Determines how the partitions affect the connections that `from` opens to `to`. A one-way partition from A to B
 * stalls all bytes in that direction: both A's requests and A's responses to B. A `refuse` fault from A to B affects
 * only the connections that A opens.
 */
export function conditionOf(table: LinkTable, link: Direction): LinkCondition {
  const forward = table.find((direction) => isSame(direction, link))?.fault;
  const back = table.find((direction) => isSame(direction, { from: link.to, to: link.from }))?.fault;
  return { refused: forward === 'refuse', forwardHeld: forward === 'hold', backHeld: back === 'hold' };
}

/** Lists the network partitions, oldest first. The same fault in both directions counts as one partition. */
export function cutsOf(table: LinkTable): readonly Cut[] {
  const cuts: Cut[] = [];
  for (const { from, to, fault } of table) {
    const refuse = fault === 'refuse';
    const other = cuts.findIndex((cut) => cut.a === to && cut.b === from && cut.refuse === refuse);
    if (other >= 0) cuts[other] = { a: to, b: from, oneWay: false, refuse };
    else cuts.push({ a: from, b: to, oneWay: true, refuse });
  }
  return cuts;
}

function isSame(one: Direction, other: Direction): boolean {
  return one.from === other.from && one.to === other.to;
}

function isBetween({ from, to }: FaultyDirection, { a, b }: ProcessPair): boolean {
  return (from === a && to === b) || (from === b && to === a);
}
