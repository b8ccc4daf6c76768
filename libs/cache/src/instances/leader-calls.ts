import type { Scheduler } from '../calls/scheduler.js';
import type { InstanceGroup } from './instance-group.js';
import type { Answer, Call } from './messages.js';

export const retryPauseMs = 50;

/** The call may have arrived all the same. */
export interface Unanswered {
  readonly kind: 'unanswered';
  readonly cause: Error;
}

export type Outcome = Exclude<Answer, { readonly kind: 'not-leader' }> | Unanswered;

/** Calls to the leader of the moment, which may be this instance. */
export class LeaderCalls {
  /** Since when no call was answered, and why the last one was not. */
  outage: { readonly since: number; readonly cause: Error } | undefined;
  private readonly waiting = new Set<(outcome: Outcome) => void>();

  constructor(
    private readonly group: InstanceGroup,
    private readonly scheduler: Scheduler,
    private readonly answerHere: (term: number, call: Call) => Promise<Answer>,
  ) {}

  /** One attempt; never rejects. Without a timeout it lasts until the answer, or `hangUp`. */
  async ask(call: Call, timeoutMs?: number): Promise<Outcome> {
    const outcome = await this.wait(timeoutMs, this.send(call));
    if (outcome.kind === 'unanswered')
      this.outage = { since: this.outage?.since ?? this.scheduler.now(), cause: outcome.cause };
    else this.outage = undefined;
    return outcome;
  }

  /** Ends early on `hangUp`. */
  async pause(pauseMs: number): Promise<void> {
    await this.wait(pauseMs);
  }

  /** Gives up the connection and all calls under way. */
  hangUp(why: string): void {
    for (const end of this.waiting) end(unanswered(why));
    this.group.hangUp();
  }

  private async send(call: Call): Promise<Outcome> {
    const leader = this.group.leader();
    if (leader === undefined) return unanswered('no leader is known');
    try {
      const answer = await (leader.isSelf ? this.answerHere(leader.term, call) : this.group.call(leader.term, call));
      if (answer.kind !== 'not-leader') return answer;
      return unanswered(`the process that answered could not prove that it leads in term ${leader.term}`);
    } catch (error) {
      return { kind: 'unanswered', cause: error as Error };
    }
  }

  private wait(timeoutMs: number | undefined, sent?: Promise<Outcome>): Promise<Outcome> {
    return new Promise((resolve) => {
      const end = (outcome: Outcome): void => {
        cancel?.();
        this.waiting.delete(end);
        resolve(outcome);
      };
      const cancel = timeoutMs === undefined ? undefined : this.scheduler.after(timeoutMs, () => end(timedOut));
      this.waiting.add(end);
      void sent?.then(end);
    });
  }
}

const timedOut = unanswered('the leader did not answer in time');

function unanswered(why: string): Unanswered {
  return { kind: 'unanswered', cause: new Error(why) };
}
