/** What the benchmarks need from a job queue. */
export interface Queue {
  /** Resolves when the run is stored. */
  add(id: string, at: Date): Promise<unknown>;
  /** Resolves when the work that the queue has deferred for the added runs is done. */
  settle?(): Promise<unknown>;
  /** Lets due runs start. */
  release(): Promise<unknown>;
  /** Stops further runs from starting. */
  hold(): Promise<unknown>;
}

export const concurrency = 10;

export const peerVersions = { 'pg-boss': '12.45.0', 'graphile-worker': '0.18.1' } as const;

export type Peer = keyof typeof peerVersions;
