import type { FailedRequest } from '@toystore/report';

export type Failure = Omit<FailedRequest, 'count'>;

/** The limit on distinct messages per route and status. Further messages are counted under the last one listed. */
const variantsMax = 3;

/** Groups failed requests by route, status and message, in bounded memory. */
export class FailureLog {
  private readonly groups: (Failure & { count: number })[] = [];
  private readonly variantsByKind = new Map<string, Map<string, { count: number }>>();

  constructor(private readonly onFirst?: (failure: FailedRequest) => void) {}

  add(route: string, failure: Failure): void {
    const kind = `${route} ${failure.status}`;
    const variants = this.variantsByKind.get(kind) ?? new Map<string, { count: number }>();
    this.variantsByKind.set(kind, variants);
    // Drop the system error in parentheses, because it varies with the moment at which a connection breaks.
    const text = failure.body ?? failure.error?.split(' (')[0] ?? '';
    // Words with digits are usually order numbers, ids or times, which differ between repetitions of one failure.
    const message = text.replace(/[\w-]+/g, (word) => (/\d/.test(word) ? '0' : word));
    const group = variants.get(message) ?? (variants.size < variantsMax ? undefined : [...variants.values()].at(-1));
    if (group !== undefined) {
      group.count += 1;
      return;
    }
    const created = { ...failure, count: 1 };
    variants.set(message, created);
    if (this.groups.push(created) === 1) this.onFirst?.({ ...created });
  }

  /** Returns one summary per distinct failure, in the order of first occurrence. */
  list(): readonly FailedRequest[] {
    return this.groups;
  }
}
