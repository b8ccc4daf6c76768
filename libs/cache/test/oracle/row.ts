import { createGate } from '../../src/testing/gate.js';
import type { Reader } from './readers.js';

export interface Caller {
  readonly caller?: string | undefined;
  readonly language?: string | undefined;
}

/** What every read returns. Only a route's value has a caller and a language. */
export interface Value extends Caller {
  readonly revision: number;
  /** The ID as its producer spelled it. */
  readonly id: string;
  /** `service`, or the offset of the route among the paths of its reader. */
  readonly producer: 'service' | number;
}

/** `query` follows the read of the data. `inner read` follows an outer load's read through the cache. */
export type PausePoint = 'query' | 'inner read';

/** The datum of one combination, through which the oracle observes and pauses the application. */
export class Row {
  loads = 0;
  checks = 0;
  isForbidden = false;
  private readonly pauses = new Map<PausePoint, () => Promise<void>>();

  constructor(
    readonly reader: Reader,
    readonly number: number,
  ) {}

  /** Pauses the next load that reaches the point. */
  pauseAt(point: PausePoint): { readonly reached: Promise<void>; resume(): void } {
    const [reached, resumed] = [createGate(), createGate()];
    this.pauses.set(point, () => {
      this.pauses.delete(point);
      reached.open();
      return resumed.passed;
    });
    return { reached: reached.passed, resume: resumed.open };
  }

  pass(point: PausePoint): Promise<void> | undefined {
    return this.pauses.get(point)?.();
  }
}

const uuid = (number: number): string => `abcdef01-2345-4abc-8def-${String(number).padStart(12, '0')}`;

/** How the reader and the writer spell the ID of a row. */
export const spellings = {
  'the same ID': (number) => [`${number}`, `${number}`],
  'a reader with leading zeros': (number) => [`00${number}`, `${number}`],
  'a writer with leading zeros': (number) => [`${number}`, `00${number}`],
  'a writer with percent-encoding': (number) => [uuid(number), uuid(number).replace('-', '%2D')],
  'a reader with a UUID in capitals': (number) => [uuid(number).toUpperCase(), uuid(number)],
  'a writer with a UUID in capitals': (number) => [uuid(number), uuid(number).toUpperCase()],
  'a reader with a UUID without hyphens': (number) => [uuid(number).replaceAll('-', ''), uuid(number)],
} satisfies Record<string, (number: number) => [read: string, written: string]>;

const rows: Row[] = [];

export function createRow(reader: Reader): Row {
  const row = new Row(reader, rows.length + 1);
  rows.push(row);
  return row;
}

/** Finds a row by any spelling of its ID, as a database does. */
export const rowOf = (id: string): Row => rows[Number(id.slice(-12)) - 1] as Row;
