export type ReadinessResult =
  | {
      readonly ready: true;
      /**
       * Describes a feature that is unavailable although the process should still receive traffic, because other
       * instances could not provide it either. The readiness report shows this text instead of `ready`.
       */
      readonly lacks?: string;
    }
  | { readonly ready: false; readonly reason: string };

/** Checks one thing that the service needs in order to serve requests. It must be fast and free of side effects. */
export type ReadinessCheck = () => ReadinessResult | Promise<ReadinessResult>;

export interface ReadinessReport {
  /** Whether the process should receive traffic. */
  readonly ready: boolean;
  /**
   * For each check, `ready` or a description of the problem. A check can report a problem while the process is ready.
   */
  readonly checks: Readonly<Record<string, 'ready' | string>>;
}

/** The timeout of a check, in ms. A check that takes longer counts as not ready. */
const checkTimeoutMs = 2000;

/**
 * Determines whether this process should receive traffic. It is ready if every registered check passes and it is not
 * shutting down. A follower is ready. A frontend without a leader is also ready, because it can still serve products,
 * and it reports the missing leader in `lacks`.
 */
export class Readiness {
  private readonly checks = new Map<string, ReadinessCheck>();
  private draining = false;

  /** Registers a check, and replaces any earlier check with the same name. */
  register(name: string, check: ReadinessCheck): void {
    this.checks.set(name, check);
  }

  /** Marks the process as shutting down, after which it always reports that it is not ready. */
  drain(): void {
    this.draining = true;
  }

  get isDraining(): boolean {
    return this.draining;
  }

  async report(): Promise<ReadinessReport> {
    const results = await Promise.all([...this.checks].map(async ([name, check]) => [name, await run(check)] as const));
    const checks: Record<string, string> = {};
    if (this.draining) checks['shutdown'] = 'the process is shutting down';
    for (const [name, result] of results) checks[name] = result.ready ? (result.lacks ?? 'ready') : result.reason;
    return { ready: !this.draining && results.every(([, { ready }]) => ready), checks };
  }
}

async function run(check: ReadinessCheck): Promise<ReadinessResult> {
  const { promise: late, resolve } = Promise.withResolvers<ReadinessResult>();
  const reason = `no response within ${checkTimeoutMs} ms`;
  const timer = setTimeout(() => resolve({ ready: false, reason }), checkTimeoutMs);
  try {
    return await Promise.race([check(), late]);
  } catch (error) {
    return { ready: false, reason: error instanceof Error ? error.message : String(error) };
  } finally {
    clearTimeout(timer);
  }
}
