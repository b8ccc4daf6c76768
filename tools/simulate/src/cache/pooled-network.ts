import {
  type Endpoint,
  type HttpResponse,
  type HttpCall,
  type HttpCaller,
  type Scheduler,
  settled,
} from '@quorumkit/cache/internal/testing';
import type { Recorder } from '../recording/recorder.js';

const messagesMax = 200;
const roundsOfCalmMax = 40;

export const messageKinds = ['registration', 'heartbeat', 'farewell', 'DELETE', 'read'] as const;

export interface Traffic {
  readonly what: (typeof messageKinds)[number];
  readonly leg: 'request' | 'answer';
}

/**
 * A `lost` message is never sent. A `held` message stays in the pool until a step selects its kind and direction
 * explicitly.
 */
export type Hindrance = 'lost' | 'held';

interface Message extends Traffic {
  readonly from: string;
  readonly to: string;
  readonly text: string;
  readonly onDelivered?: (() => void) | undefined;
  readonly arrive: () => void;
}

interface CallerParts {
  readonly clock: Scheduler;
  /** Returns the receiver's request handler, or undefined while the receiver is down. */
  readonly endpointOf: () => Endpoint | undefined;
  /** Receives a response whose call has already ended. */
  readonly onLateResponse?: (call: HttpCall, response: HttpResponse, sentAt: number) => unknown;
}

/** A simulated network that holds each message until a test step delivers, drops or duplicates it. */
export class PooledNetwork {
  private messages: Message[] = [];
  private readonly cuts = new Set<string>();
  private readonly hindered = new Map<string, Hindrance>();

  constructor(
    /** A message for a paused process stays in the pool. */
    private readonly isPaused: (name: string) => boolean,
    private readonly recorder?: Recorder,
  ) {}

  send(message: Message): void {
    const { from, to, what, leg, text } = message;
    const topic = what === 'heartbeat' ? what : 'cache';
    const onReceived = this.recorder?.send(from, to, { topic, isAnswer: leg === 'answer', text });
    if (this.hindranceOf(message) === 'lost') return;
    this.messages.push({ ...message, onDelivered: onReceived });
    if (this.messages.length > messagesMax) this.messages.shift();
  }

  callerTo(from: string, to: string, { clock, endpointOf, onLateResponse }: CallerParts): HttpCaller {
    return {
      call: (call: HttpCall) =>
        new Promise<HttpResponse>((resolve, reject) => {
          const what = kindOf(call);
          const sentAt = clock.now();
          let hasEnded = false;
          clock.after(call.timeoutMs, () => {
            hasEnded = true;
            reject(new Error(`${call.method} ${call.path} timed out`));
          });
          const onResponse = (response: HttpResponse): void =>
            this.send({
              from: to,
              to: from,
              what,
              leg: 'answer',
              text: response.status < 300 ? 'Done' : `Refused (${response.status})`,
              arrive: () => {
                if (hasEnded) onLateResponse?.(call, response, sentAt);
                hasEnded = true;
                resolve(response);
              },
            });
          const arrive = (): void => {
            const response = endpointOf()?.(call);
            if (response !== undefined) onResponse(response);
          };
          this.send({ from, to, what, leg: 'request', text: textOf(call), arrive });
        }),
      close: async () => undefined,
    };
  }

  /** @param options.of - Selects only among the messages of this kind and direction, including any held back. */
  deliver(which: number, { stays = false, of }: { readonly stays?: boolean; readonly of?: Traffic } = {}): void {
    const candidates = this.candidates(of);
    const message = candidates.at(which % candidates.length);
    if (message !== undefined) this.hand(message, stays);
  }

  lose(which: number, of?: Traffic): void {
    const candidates = this.candidates(of);
    const message = candidates.at(which % candidates.length);
    if (message !== undefined) this.messages.splice(this.messages.indexOf(message), 1);
  }

  cut(from: string, to: string): void {
    this.cuts.add(linkOf(from, to));
  }

  isCut(from: string, to: string): boolean {
    return this.cuts.has(linkOf(from, to));
  }

  /**
   * Drops or holds all future messages of this kind and direction between the cache's owner service and one frontend.
   */
  hinder(frontend: string, { what, leg }: Traffic, how: Hindrance): void {
    this.hindered.set(`${frontend} ${what} ${leg}`, how);
  }

  heal(): void {
    this.cuts.clear();
    this.hindered.clear();
  }

  /** Delivers all messages that are not held, oldest first, and then the messages that those cause. */
  async calm(rounds = roundsOfCalmMax): Promise<void> {
    for (let round = 0; round < rounds; round += 1) {
      const arriving = this.candidates();
      if (arriving.length === 0) return;
      for (const message of arriving) if (this.messages.includes(message)) this.hand(message, false);
      await settled();
      this.recorder?.look();
    }
  }

  private hand(message: Message, stays: boolean): void {
    if (!stays) this.messages.splice(this.messages.indexOf(message), 1);
    if (this.isCut(message.from, message.to)) return;
    message.onDelivered?.();
    message.arrive();
  }

  private candidates(of?: Traffic): readonly Message[] {
    const receivable = this.messages.filter(({ to }) => !this.isPaused(to));
    if (of === undefined) return receivable.filter((message) => this.hindranceOf(message) !== 'held');
    return receivable.filter(({ what, leg }) => what === of.what && leg === of.leg);
  }

  private hindranceOf({ from, to, what, leg }: Message): Hindrance | undefined {
    return this.hindered.get(`${from === 'owner' ? to : from} ${what} ${leg}`);
  }
}

function kindOf({ method, path }: HttpCall): Traffic['what'] {
  if (method === 'POST') return 'registration';
  if (method === 'PUT') return 'heartbeat';
  return path.startsWith('/subscribers') ? 'farewell' : 'DELETE';
}

function textOf(call: HttpCall): string {
  const description: Partial<Record<Traffic['what'], string>> = {
    registration: 'Register me',
    heartbeat: 'Renew my lease',
    farewell: 'Farewell',
  };
  return description[kindOf(call)] ?? `DELETE ${call.path.replace(/\?.*/, '').split('/').at(-1)}`;
}

function linkOf(from: string, to: string): string {
  return `${from} → ${to}`;
}
