import { types } from 'node:util';
import { PropertyViolation } from '@quorumkit/raft/testing';
import type { Recorder } from '@toystore/simulate/recording/recorder';
import { shown } from '../adapter/shapes.js';
import type { StudentProgram } from '../adapter/student-core.js';
import { broken } from '../broken.js';
import type { Host, RaftNode } from '../starter/raft-node.js';
import type { Stopped } from './sandbox.js';
import type { StudentFiles } from './student-files.js';

const linesMax = 12;

/** Wraps a student's Raft code. It counts calls, keeps the last printed lines, and reports exceptions as failures. */
export class GuardedProgram implements StudentProgram {
  readonly printed: string[] = [];
  private calls = 0;

  constructor(
    private readonly files: StudentFiles,
    private readonly stopAt: Stopped | undefined,
    private readonly onCall: (call: number) => void,
    private readonly recorder?: Recorder,
  ) {}

  createNode(host: Host): RaftNode {
    return this.files.createNode(host, (text) => {
      const line = `${host.id} prints: ${text.slice(0, 200)}`;
      if (this.printed.push(line) > linesMax) this.printed.shift();
      this.recorder?.note(line, host.id);
    });
  }

  call<T>(what: () => string, run: () => T): T {
    const { stopAt } = this;
    this.calls += 1;
    if (this.calls === stopAt?.call) broken(stopAt.promise, `${stopAt.detail} in ${what()}`);
    this.onCall(this.calls);
    try {
      const result = run();
      if (!types.isPromise(result)) return result;
      // The tested code must be synchronous, which is reported below. Keep its promise from rejecting unhandled.
      result.catch(() => undefined);
      return broken('Interface', `${what()} returns a promise, and must be synchronous`);
    } catch (error) {
      const places = this.files
        .placesOf(error)
        .map((place) => `\nat ${place}`)
        .join('');
      if (error instanceof PropertyViolation) throw Object.assign(error, { message: error.message + places });
      const thrown = types.isNativeError(error) ? String(error).slice(0, 500) : shown(error);
      return broken('No Crash', `${what()} threw ${thrown}${places}`);
    } finally {
      this.onCall(0);
    }
  }
}
