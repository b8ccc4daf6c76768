import { EtcdError } from './etcd-error.js';

/**
 * How long to wait before a rejected password is sent again, in ms. Checking a password is deliberately expensive for
 * etcd.
 */
const rejectedAgainMs = 1000;

/**
 * Caches the authentication token that one etcd member has issued to this process. Each member issues its own tokens. A
 * token becomes invalid when it expires or the member restarts. A signed token (JWT) also becomes invalid whenever
 * users or roles change.
 */
export class EtcdToken {
  private current: Promise<string | undefined> | undefined;

  /** @param take - Requests a new token. It resolves with undefined if no token is needed. */
  constructor(private readonly take: () => Promise<string | undefined>) {}

  get(): Promise<string | undefined> {
    if (this.current !== undefined) return this.current;
    const taken = this.take();
    this.current = taken;
    taken.catch((error: unknown) => {
      if (error instanceof EtcdError && error.isOfCluster) setTimeout(() => this.drop(taken), rejectedAgainMs).unref();
      else this.drop(taken);
    });
    return taken;
  }

  /** Discards a token that etcd has rejected. If a newer token has been requested since, that one is kept. */
  drop(rejected = this.current): void {
    if (this.current === rejected) this.current = undefined;
  }
}
