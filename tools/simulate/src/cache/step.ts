import { settled } from '@quorumkit/cache/internal/testing';
import type { Reader } from './frontend.js';
import type { Hindrance, Traffic } from './pooled-network.js';
import type { RealStore, Sale } from './real-store.js';

export type Step =
  | {
      readonly kind: 'get';
      readonly frontend: string;
      readonly name: string;
      readonly asBuyer: boolean;
      readonly reader?: Reader;
    }
  | ({ readonly kind: 'sell' } & Sale)
  /** `which` is an index into the pending messages, modulo their number. The newest has the index -1. */
  | { readonly kind: 'deliver' | 'duplicate' | 'drop'; readonly which: number; readonly of?: Traffic }
  | { readonly kind: 'calm' }
  /** Advances the clock. Timers fire and send messages, but no message is delivered. */
  | { readonly kind: 'advance'; readonly ms: number }
  /** Advances the clock while messages are delivered promptly. */
  | { readonly kind: 'pass'; readonly ms: number }
  | { readonly kind: 'cut'; readonly frontend: string; readonly direction: 'to' | 'from' | 'both' }
  | { readonly kind: 'hinder'; readonly frontend: string; readonly traffic: Traffic; readonly how: Hindrance }
  /** Pauses a process until the next `heal`. */
  | { readonly kind: 'pause'; readonly frontend: string }
  | { readonly kind: 'heal' }
  | { readonly kind: 'restart owner'; readonly leaseMs: number }
  | { readonly kind: 'restart frontend'; readonly frontend: string; readonly crashes: boolean };

const sliceMs = 50;

export async function take(step: Step, store: RealStore): Promise<void> {
  const { network, scheduler } = store;
  switch (step.kind) {
    case 'get':
      store.get(step.frontend, step.name, step);
      break;
    case 'sell':
      store.sell(step);
      break;
    case 'deliver':
      network.deliver(step.which, step);
      break;
    case 'duplicate':
      network.deliver(step.which, { ...step, stays: true });
      break;
    case 'drop':
      network.lose(step.which, step.of);
      break;
    case 'calm':
      await network.calm();
      break;
    case 'advance':
      await scheduler.advance(step.ms);
      break;
    case 'pass':
      for (let left = step.ms; left > 0; left -= sliceMs) {
        await scheduler.advance(Math.min(left, sliceMs));
        await network.calm();
      }
      break;
    case 'cut':
      store.cut(step.frontend, step.direction);
      break;
    case 'hinder':
      network.hinder(step.frontend, step.traffic, step.how);
      break;
    case 'pause':
      store.pause(step.frontend);
      break;
    case 'heal':
      store.heal();
      break;
    case 'restart owner':
      await store.restartOwner(step.leaseMs);
      break;
    case 'restart frontend':
      await store.restartFrontend(step.frontend, step);
      break;
    default:
      throw new RangeError(`There is no step ${JSON.stringify(step satisfies never)}.`);
  }
  await settled();
  store.recorder?.look();
}

export function describeStep(step: Step): string {
  switch (step.kind) {
    case 'get':
      return `get ${step.name} at ${step.frontend} (${step.reader ?? 'route'})${step.asBuyer ? ' as the buyer' : ''}`;
    case 'sell':
      return `sell ${step.names.join(', ')} (${step.mode}, by ${step.by ?? 'key'}), ${step.present ? 'some' : 'none'} left`;
    case 'deliver':
    case 'duplicate':
    case 'drop':
      return `${step.kind} ${step.of === undefined ? 'message' : `${step.of.what} ${step.of.leg}`} ${step.which}`;
    case 'calm':
      return 'everything arrives';
    case 'advance':
      return `${step.ms} ms, nothing arrives`;
    case 'pass':
      return `${step.ms} ms`;
    case 'cut':
      return `cut ${step.direction} ${step.frontend}`;
    case 'hinder':
      return `from now on, ${step.traffic.what} ${step.traffic.leg} of ${step.frontend} is ${step.how}`;
    case 'pause':
      return `pause ${step.frontend}`;
    case 'heal':
      return 'heal';
    case 'restart owner':
      return `restart the owner with leases of ${step.leaseMs} ms`;
    case 'restart frontend':
      return `${step.crashes ? 'crash' : 'stop'} and start ${step.frontend}`;
    default:
      throw new RangeError(`There is no step ${JSON.stringify(step satisfies never)}.`);
  }
}
