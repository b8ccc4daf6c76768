interface Awaiting {
  readonly since: number;
  readonly settle: (body: Buffer | undefined) => void;
}

/**
 * Tracks the requests from one peer to which the Raft core has not responded yet. The collection is bounded: if it
 * reaches its limit, or the core takes too long, the oldest request gets an empty response.
 */
export class AwaitedReplies {
  // The map preserves the order of arrival, so the oldest request is always first.
  private readonly awaiting = new Map<number, Awaiting>();

  constructor(
    private readonly limits: { readonly countMax: number; readonly timeoutMs: number },
    private readonly now: () => number,
  ) {}

  expect(requestId: number): Promise<Buffer | undefined> {
    // A restarted sender reuses request ids, so an older request may still be waiting under this id.
    this.take(requestId)?.settle(undefined);
    this.dropStale();
    return new Promise((resolve) => this.awaiting.set(requestId, { since: this.now(), settle: resolve }));
  }

  /**
   * Responds to a peer's request, and returns whether it was still waiting. An undefined body means that the Raft core
   * will not send a response.
   */
  settle(requestId: number, body: Buffer | undefined): boolean {
    const awaiting = this.take(requestId);
    awaiting?.settle(body);
    return awaiting !== undefined;
  }

  resolveAllEmpty(): void {
    for (const requestId of [...this.awaiting.keys()]) this.take(requestId)?.settle(undefined);
  }

  private take(requestId: number): Awaiting | undefined {
    const awaiting = this.awaiting.get(requestId);
    this.awaiting.delete(requestId);
    return awaiting;
  }

  private dropStale(): void {
    const now = this.now();
    for (const [requestId, { since, settle: response }] of this.awaiting) {
      if (this.awaiting.size < this.limits.countMax && now - since < this.limits.timeoutMs) return;
      this.awaiting.delete(requestId);
      response(undefined);
    }
  }
}
