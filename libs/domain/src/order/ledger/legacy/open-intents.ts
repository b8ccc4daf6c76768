import type { KeyedOrder } from '@toystore/contracts';
import { invariant } from '../invariant.js';

/** An order that has no outcome yet. Release 0.1.0 logged such an entry (an intent) before debiting stock. */
export interface OpenIntent extends KeyedOrder {
  readonly intent: number;
}

/** The string that stands for an open intent in the state hash. Like those of `hashed-facts.ts`, it must not change. */
export function factOfIntent({ intent, key, fingerprint, name, quantity }: OpenIntent): string {
  return `open|${intent}|${name}|${quantity}|${fingerprint}|${key}`;
}

/** Logged orders without an outcome, by id and idempotency key. Ids are log indexes, so they arrive in order. */
export class OpenIntents {
  private readonly byId = new Map<number, OpenIntent>();
  private readonly byKey = new Map<string, OpenIntent>();
  private newest = 0;

  get count(): number {
    return this.byId.size;
  }

  open(intent: OpenIntent): void {
    invariant(intent.intent > this.newest, `intent ${intent.intent} is not newer than ${this.newest}`);
    invariant(!this.byKey.has(intent.key), `key of intent ${intent.intent} already has an open intent`);
    this.newest = intent.intent;
    this.byId.set(intent.intent, intent);
    this.byKey.set(intent.key, intent);
  }

  close(id: number): OpenIntent | undefined {
    const intent = this.byId.get(id);
    if (intent === undefined) return undefined;
    this.byId.delete(id);
    this.byKey.delete(intent.key);
    return intent;
  }

  findByKey(key: string): OpenIntent | undefined {
    return this.byKey.get(key);
  }

  oldest(): OpenIntent | undefined {
    for (const intent of this.byId.values()) return intent;
    return undefined;
  }

  values(): IterableIterator<OpenIntent> {
    return this.byId.values();
  }

  clear(): void {
    this.byId.clear();
    this.byKey.clear();
    this.newest = 0;
  }
}
