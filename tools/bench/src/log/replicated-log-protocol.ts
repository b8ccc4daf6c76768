export type ReplicaOrder =
  | { readonly kind: 'propose'; readonly proposers: number; readonly durationMs: number; readonly payloadBytes: number }
  | { readonly kind: 'stop' };

export type ReplicaReport =
  | { readonly kind: 'role'; readonly leads: boolean }
  | {
      readonly kind: 'proposed';
      readonly commits: number;
      readonly elapsedMs: number;
      readonly p50Ms: number;
      readonly p99Ms: number;
      /** CPU time of the leader's process. */ readonly cpuMs: number;
      /** Whether the replica lost leadership during the round. */ readonly interrupted: boolean;
    };
