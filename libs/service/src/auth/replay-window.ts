import { SerialWindow } from './serial-window.js';

/** The maximum number of tracked sessions per sender. A session is one run of the sender's process. */
export const sessionsPerSenderMax = 32;

interface Session {
  readonly serials: SerialWindow;
  /** The latest signing time of an accepted call. */
  lastTimeMs: number;
}

/**
 * Rejects replays of one sender's calls with timestamp-based (version 1) signatures. Calls are tracked per session (one
 * run of the sender's process). At `sessionsPerSenderMax`, it drops the sessions whose calls have all expired, and
 * rejects new ones if it is still full.
 */
export class ReplayWindow {
  private readonly sessions = new Map<string, Session>();

  constructor(private readonly windowMs: number) {}

  /** Accepts each call at most once. Verify the signature first, or an attacker could use up serial numbers. */
  accept(call: { session: string; serial: number; timeMs: number; nowMs: number }): boolean {
    const session = this.sessions.get(call.session) ?? this.open(call.session, call.nowMs);
    if (session === undefined || !session.serials.accept(call.serial)) return false;
    if (call.timeMs > session.lastTimeMs) session.lastTimeMs = call.timeMs;
    return true;
  }

  private open(id: string, nowMs: number): Session | undefined {
    if (this.sessions.size >= sessionsPerSenderMax) {
      for (const [other, { lastTimeMs }] of this.sessions) {
        if (lastTimeMs + this.windowMs < nowMs) this.sessions.delete(other);
      }
      if (this.sessions.size >= sessionsPerSenderMax) return undefined;
    }
    const session: Session = { serials: new SerialWindow(), lastTimeMs: 0 };
    this.sessions.set(id, session);
    return session;
  }
}
