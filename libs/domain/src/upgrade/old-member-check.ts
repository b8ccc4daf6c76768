import type { Logger } from '@nestjs/common';
import { logVersionWithCorrections } from '@toystore/contracts';

/** A peer that supports only an older log format version, as releases before 0.2.0 do, blocks an upgrade. */
const peerVersionMin = logVersionWithCorrections;

export type Readiness = { readonly ready: true } | { readonly ready: false; readonly reason: string };

/**
 * Reports this process as not ready while another member is too old to run alongside it, so that a rolling upgrade stops
 * at its first step.
 */
export class OldMemberCheck {
  private rejection: string | undefined;

  constructor(private readonly logger: Pick<Logger, 'error'>) {}

  /** @param responses - `commands` is the log version that a member supports, or undefined if it did not respond. */
  update(responses: readonly { readonly id: string; readonly commands?: number | undefined }[]): void {
    const old = responses.filter(({ commands = Infinity }) => commands < peerVersionMin).map(({ id }) => id);
    const rejection = old.length === 0 ? undefined : describeTooOld(old.join(' and '));
    if (rejection !== undefined && rejection !== this.rejection)
      this.logger.error(`The upgrade is blocked: ${rejection}.`);
    this.rejection = rejection;
  }

  /** An old member cannot apply a log that has reached `peerVersionMin`, so it then no longer affects readiness. */
  readinessAt(logVersion: number): Readiness {
    const reason = logVersion < peerVersionMin ? this.rejection : undefined;
    return reason === undefined ? { ready: true } : { ready: false, reason };
  }
}

/** Builds the last part of an error message about a process whose release is too old to run alongside this one. */
export function describeTooOld(who: string): string {
  return (
    `the release of ${who} is too old. A rolling upgrade starts from the previous release (0.10.0). ` +
    'Older stores are upgraded through each release in turn, or are stopped first (docs/upgrading.md)'
  );
}
