import { AsyncResource } from 'node:async_hooks';

import { prefixOf } from './application.js';
import type { Instance } from './deployment.js';
import { send, type Reply } from './http.js';
import { describePath, routeOf, servicesOf, type Path } from './readers.js';
import type { Caller, Row, Value } from './row.js';
import type { Target, Write } from './writes.js';

/** The last caller sends no header at all. */
export const callers: readonly Caller[] = [
  { caller: 'ann', language: 'en' },
  { caller: 'bob', language: 'en' },
  { caller: 'ann', language: 'de' },
  {},
];

export interface Visit extends Caller {
  readonly instance: Instance;
  /** Selects one of the reader's paths. */
  readonly offset: number;
  readonly id: string;
}

export type Violation = 'stale' | 'foreign value' | 'skipped check' | 'endless loads' | 'unsafe hit' | 'error';

/** Reads and writes one row, and checks every result against the rule. */
export class Observer {
  readonly violations = new Map<Violation, string>();
  private acknowledgedRevision = 0;

  constructor(readonly row: Row) {}

  async write({ port }: Instance, write: Write, target: Target, id: string): Promise<void> {
    const { status, body } = await send({ port, method: 'POST', path: encodeURI(`/writes/${write}/${target}/${id}`) });
    if (status === 201) this.acknowledgedRevision += 1;
    else this.violations.set('error', `the write received ${body}`);
  }

  async read(visit: Visit): Promise<void> {
    const { acknowledgedRevision, row } = this;
    const { checks } = row;
    const path = row.reader.paths[visit.offset] as Path;
    const isChecked = routeOf(path)?.check !== undefined;

    const { status, body } = await this.request(path, visit);

    const report = (violation: Violation): void =>
      void this.violations.set(violation, `${visit.caller ?? 'guest'} received ${body} from ${describePath(path)}`);
    if (isChecked && row.checks === checks) return report('skipped check');
    if (status !== (isChecked && row.isForbidden ? 403 : 200)) return report('error');
    if (status === 403) return;
    const value = JSON.parse(body) as Value;
    if (!(value.revision >= acknowledgedRevision)) report('stale');
    if (!this.mayReceive(path, visit, value)) report('foreign value');
  }

  async readEach(visits: readonly Visit[]): Promise<void> {
    for (const visit of visits) await this.read(visit);
  }

  private mayReceive(path: Path, visit: Visit, { id, producer, caller, language }: Value): boolean {
    if (id !== visit.id) return false;
    if (producer === 'service') return routeOf(path) === undefined;
    const own: Caller = path[0] === 'a job' ? {} : visit;
    if (caller !== (own.caller ?? 'guest') || language !== own.language) return false;
    return producer === visit.offset;
  }

  private async request(path: Path, { instance, offset, id, caller, language }: Visit): Promise<Reply> {
    if (path[0] === 'a job') {
      const value = await new AsyncResource('Job').runInAsyncScope(() => instance.toys.read(servicesOf(path), id));
      return { status: 200, body: JSON.stringify(value) };
    }
    const headers = caller === undefined ? {} : { 'x-caller': caller, 'accept-language': language };
    return send({ port: instance.port, path: `/${prefixOf(this.row.reader, offset)}/${id}`, headers });
  }
}
