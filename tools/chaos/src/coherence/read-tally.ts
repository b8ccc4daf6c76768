export interface FrontendReads {
  /** Responses whose stock was checked against the acknowledged writes. */
  checked: number;
  hits: number;
  /** Reads sent immediately after a sale or restock of the product was acknowledged. */
  afterChange: number;
  /** Reads whose response took longer than {@link lateMs}. */
  late: number;
  /** Reads that got an error response, such as 503 while the catalog is unreachable. */
  refused: number;
  /** Reads whose connection closed before the response arrived. */
  unanswered: number;
}

/**
 * A read that takes longer than this is counted as late, which indicates that the frontend stalled during the read. The
 * value equals the duration of the frontend's cache lease.
 */
export const lateMs = 2_000;
const wrongShownMax = 50;

/** Counts every read of a run and stores descriptions of the incorrect ones. */
export class ReadTally {
  readonly byFrontend: Record<string, FrontendReads> = {};
  /** Descriptions of the first incorrect reads. */
  readonly wrong: string[] = [];
  wrongCount = 0;
  checked = 0;

  constructor(private readonly onWrong?: (description: string) => void) {}

  at(frontend: string): FrontendReads {
    return (this.byFrontend[frontend] ??= { checked: 0, hits: 0, afterChange: 0, late: 0, refused: 0, unanswered: 0 });
  }

  noteWrong(description: string): void {
    this.onWrong?.(description);
    this.wrongCount += 1;
    if (this.wrong.length < wrongShownMax) this.wrong.push(description);
  }
}
