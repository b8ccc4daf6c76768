/** The object in which Keyv wraps a stored value. `expires` is a wall-clock timestamp in ms. */
export interface KeyvEnvelope {
  readonly value: unknown;
  readonly expires?: number;
}

/** The part of Keyv 5's store interface that the bridge implements. */
export interface KeyvStore {
  get<Value>(key: string): Promise<Value | undefined>;
  has(key: string): Promise<boolean>;
  set(key: string, envelope: KeyvEnvelope, ttlMs?: number): Promise<boolean>;
  delete(key: string): Promise<boolean>;
  clear(): Promise<void>;
  entries(): AsyncGenerator<[string, KeyvEnvelope], void>;
}
