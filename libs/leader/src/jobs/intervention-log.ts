import { IndeterminateError } from '../primitives/errors/leader-errors.js';
import type { JobReceipt, JobRequest } from './core/job-request.js';
import { quoted } from './quoted.js';

const idsPerLineMax = 64;
const actions: Readonly<Partial<Record<JobRequest['kind'], string>>> = {
  pause: 'pause',
  resume: 'resume',
  cancel: 'cancel a run of',
  remove: 'remove',
  unschedule: 'remove',
};

export type Intervention = Pick<JobRequest, 'kind' | 'job' | 'id'> & { readonly hold?: true | undefined };

interface Line {
  readonly before: string;
  readonly after: string;
  readonly ids: string[];
}

/**
 * Logs each pause, resume, cancellation and removal that this process accepts. Consecutive requests of one kind that
 * settle together share a line, so that a bulk operation writes one line for each batch.
 */
export class InterventionLog {
  private line: Line | undefined;

  constructor(private readonly log: (text: string) => void) {}

  /**
   * Logs the request once `receipt` shows that it has changed something, or may have. Returns `receipt`.
   *
   * @param route - The route by which another process sent the request.
   */
  watch(request: Intervention, receipt: Promise<JobReceipt>, route?: string): Promise<JobReceipt> {
    const action = actions[request.kind];
    if (action === undefined) return receipt;
    const hold = request.kind === 'pause' && request.hold ? ' with hold' : '';
    const add = (result: string): void =>
      this.add(request.id, {
        before: `a request${route === undefined ? '' : ` from ${route}`} to ${action} job ${quoted(request.job)}`,
        after: `${hold} ${result}`,
      });
    receipt.then(
      ({ replayed }) => replayed || add('was accepted'),
      (error: unknown) => error instanceof IndeterminateError && add('was not confirmed, and may still take effect'),
    );
    return receipt;
  }

  private add(id: string | undefined, { before, after }: Omit<Line, 'ids'>): void {
    const { line } = this;
    if (id !== undefined && line?.before === before && line.after === after && line.ids.length < idsPerLineMax)
      return void line.ids.push(id);
    this.flush();
    if (id === undefined) return this.log(before + after);
    this.line = { before, after, ids: [id] };
    void Promise.resolve().then(() => this.flush());
  }

  private flush(): void {
    if (this.line === undefined) return;
    const { before, after, ids } = this.line;
    this.line = undefined;
    this.log(`${before} (${ids.length === 1 ? 'schedule' : 'schedules'} ${ids.map(quoted).join(', ')})${after}`);
  }
}
