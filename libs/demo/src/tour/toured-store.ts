import type { Traffic } from '../traffic/traffic.js';

/** The operations that the guided tour performs on a running store. `LocalStore` implements this interface. */
export interface TouredStore {
  readonly url: string;
  readonly hasFaults: boolean;
  readonly isOnServer: boolean;
  /** Whether processes can be paused. They cannot on Windows. */
  readonly canPause: boolean;
  readonly traffic: Traffic;
  kill(name: string): Promise<{ readonly name: string }>;
  pause(name: string): Promise<{ readonly name: string }>;
  cut(a: string, b: string): Promise<{ readonly cut: readonly { readonly a: string }[] }>;
  mend(): Promise<unknown>;
  waitUntilReady(options: { readonly limitMs: number }): Promise<unknown>;
  status(): Promise<{ readonly services: readonly { readonly kind: string; readonly appliedIndex?: number | null }[] }>;
  explain(product: string): Promise<{
    readonly frontends: readonly (
      { readonly kind: 'explained'; readonly wouldServe: string } | { readonly kind: 'silent' }
    )[];
  }>;
  verify(options: { readonly restWaitMs: number }): Promise<{
    readonly orders: number | null;
    readonly replicas: readonly unknown[];
    readonly violations: readonly { readonly detail: string }[];
  }>;
}
