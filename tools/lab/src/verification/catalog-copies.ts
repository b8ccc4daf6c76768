import type { CatalogAudit } from '@toystore/contracts';
import type { Violation } from './violation.js';

/** The stock figures that one catalog replica reports. */
export interface CatalogCopy {
  readonly name: string;
  /** The catalog's stock figures. Their `epoch` rises with each new leader, and is 0 on a follower. */
  readonly audit: CatalogAudit;
}

/** Returns the stock figures of the leading catalog, or undefined if there is no leader. */
export function leadingCopy(copies: readonly CatalogCopy[]): CatalogCopy | undefined {
  // `epoch` rises with each new leader. A deposed leader may still report its old one, so the highest wins.
  const [newest] = [...copies].sort((left, right) => right.audit.epoch - left.audit.epoch);
  return newest === undefined || newest.audit.epoch === 0 ? undefined : newest;
}

/** Returns the reasons why the stock figures of the catalog replicas cannot be compared yet. */
export function whyCopiesDiffer(copies: readonly CatalogCopy[]): readonly string[] {
  if (leadingCopy(copies) === undefined) return ['no catalog is the leader'];
  if (new Set(copies.map(({ audit }) => audit.sequence)).size === 1) return [];
  const positions = copies.map(({ name, audit }) => `${name} ${audit.sequence}`).join(', ');
  return [`the catalogs have applied different numbers of entries: ${positions}`];
}

/** Compares each catalog replica's stock figures with the leader's. All must be from the same log position. */
export function copyViolations(copies: readonly CatalogCopy[]): readonly Violation[] {
  const leader = leadingCopy(copies);
  if (leader === undefined) return [];
  const books = booksOf(leader);
  return copies
    .filter((copy) => booksOf(copy) !== books)
    .map(({ name, audit }) => ({
      invariant: 'replicas-agree',
      subject: name,
      detail: `Its stock records at entry ${audit.sequence} differ from those of ${leader.name}: ${firstDifference(audit, leader.audit)}.`,
    }));
}

function booksOf({ audit: { products, soldDebits, soldDigest } }: CatalogCopy): string {
  return JSON.stringify([products, soldDebits, soldDigest]);
}

function firstDifference(own: CatalogAudit, leaders: CatalogAudit): string {
  const product = own.products.find(
    (each, offset) => JSON.stringify(each) !== JSON.stringify(leaders.products[offset]),
  );
  if (product !== undefined) return `it has ${JSON.stringify(product)}`;
  return `its product count is ${own.products.length}, and its count of sold debits is ${own.soldDebits}, with digest ${own.soldDigest}`;
}
