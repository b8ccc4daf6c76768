import type { Traffic } from '../traffic/traffic.js';

/** The operations that the guided tour performs on a running store. `LocalStore` implements this interface. */
export interface TouredStore {
  readonly url: string;
  readonly urls: readonly string[];
  readonly hasCache: boolean;
  readonly hasFaults: boolean;
  readonly isOnServer: boolean;
  /** Whether processes can be paused. They cannot on Windows. */
  readonly canPause: boolean;
  readonly traffic: Traffic;
  readonly services: readonly { readonly name: string; readonly state: string }[];
  readonly cuts: readonly { readonly a: string; readonly b: string }[];
  kill(name: string): Promise<{ readonly name: string }>;
  pause(name: string): Promise<{ readonly name: string }>;
  cut(a: string, b: string): Promise<{ readonly cut: readonly { readonly a: string }[] }>;
  mend(): Promise<unknown>;
  waitUntilReady(options: { readonly limitMs: number }): Promise<unknown>;
  status(): Promise<{
    readonly services: readonly {
      readonly kind: string;
      readonly appliedIndex?: number | null;
      readonly orders?: number | null;
    }[];
  }>;
  explain(product: string): Promise<{
    readonly frontends: readonly (
      | {
          readonly name: string;
          readonly kind: 'explained';
          readonly wouldServe: string;
          readonly version: string | null;
        }
      | { readonly name: string; readonly kind: 'silent' }
    )[];
  }>;
}
