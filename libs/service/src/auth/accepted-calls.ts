import { randomBytes } from 'node:crypto';

import { SerialWindow } from './serial-window.js';

/** The maximum number of tracked sessions. A session is one run of a calling process, and takes 8 KiB. */
export const sessionsMax = 256;

/** Generates a random id of 16 characters, which is unique across processes and restarts. */
export const newRandomId = (): string => randomBytes(12).toString('base64url');

/**
 * Tracks the accepted calls, so that no call is accepted twice.
 *
 * It needs no clock. Every call is signed for the receiver's challenge, and the challenge changes whenever the record
 * of accepted calls is lost. A call from before a restart therefore has an outdated challenge, and is rejected.
 */
export class AcceptedCalls {
  private current = newRandomId();
  private readonly sessions = new Map<string, SerialWindow>();

  /** The random value that callers must currently include in their signatures. */
  get challenge(): string {
    return this.current;
  }

  /** Accepts each call at most once. Verify the signature first, or an attacker could use up serial numbers. */
  accept(call: { challenge: string; session: string; serial: number }): 'accepted' | 'unchallenged' | 'replayed' {
    if (call.challenge !== this.current) return 'unchallenged';
    let serials = this.sessions.get(call.session);
    if (serials === undefined) {
      if (this.sessions.size >= sessionsMax) {
        this.rotateChallenge();
        return 'unchallenged';
      }
      this.sessions.set(call.session, (serials = new SerialWindow()));
    }
    return serials.accept(call.serial) ? 'accepted' : 'replayed';
  }

  /** Replaces the random value that callers must sign. Earlier calls then cannot be replayed, and are forgotten. */
  private rotateChallenge(): void {
    this.current = newRandomId();
    this.sessions.clear();
  }
}
