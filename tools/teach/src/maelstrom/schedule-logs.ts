import { appendFileSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '@toystore/simulate/command-line/usage-error';
import { describeCall, outcomeOf, type Call } from './history.js';
import type { Warn } from './warnings.js';

const stderrCharactersMax = 50_000_000;
const ownFiles = /^(n\d\.stderr\.log|history\.(txt|jsonl))$/;

/** The log folder of one seeded test run. It contains each node's stderr and the history of client operations. */
export class ScheduleLogs {
  private readonly written = new Map<string, number>();

  /** Replaces the files of an earlier run, and leaves other files alone. @throws UsageError */
  constructor(
    readonly folder: string,
    nodes: readonly string[],
    private readonly warn: Warn,
  ) {
    try {
      mkdirSync(folder, { recursive: true });
      for (const name of readdirSync(folder)) if (ownFiles.test(name)) rmSync(join(folder, name));
      for (const node of nodes) appendFileSync(join(folder, `${node}.stderr.log`), '');
    } catch (cause) {
      throw new UsageError(`The logs cannot be written to ${folder}: ${String(cause)}. Pass another --logs folder.`, {
        cause,
      });
    }
  }

  stderr(node: string, text: string): void {
    const before = this.written.get(node) ?? 0;
    this.written.set(node, before + text.length);
    if (before < stderrCharactersMax) this.append(`${node}.stderr.log`, text);
    else this.warn(`A stderr log was truncated after ${stderrCharactersMax / 1e6} MB.`, node);
  }

  history(calls: readonly Call[], labels: ReadonlyMap<Call, string> | undefined): void {
    const lines = calls.map((call) => `key ${call.request['key']}${describeCall(call, labels?.get(call))}\n`);
    const records = calls.map((call) => {
      const { client, node, msgId, request, sentMs, response } = call;
      const end = { outcome: outcomeOf(call), response: response?.body, respondedMs: response?.atMs };
      return `${JSON.stringify({ client, node, msgId, request, sentMs, ...end, mark: labels?.get(call) })}\n`;
    });
    this.append('history.txt', lines.join(''));
    this.append('history.jsonl', records.join(''));
  }

  /** Only warns if the write fails, so that a full disk does not prevent the test result from being reported. */
  private append(name: string, text: string): void {
    try {
      appendFileSync(join(this.folder, name), text);
    } catch (error) {
      this.warn('A log file is incomplete.', String(error));
    }
  }
}
