import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '@quorumkit/leader/testing';
import { until } from '../store-under-test.js';

/** The files that an operator copies. */
export const monitoringFolder = fileURLToPath(new URL('../../../../docs/monitoring/', import.meta.url));
/** Debian: `apt-get install prometheus`. */
export const hasPrometheus = spawnSync('prometheus', ['--version']).status === 0;

/** The first port that the files name; a store's other ports follow from it. */
const basePortInFiles = 8080;

export interface Alert {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly state: 'pending' | 'firing';
}

export interface Series {
  readonly metric: Readonly<Record<string, string>>;
  /** When, in seconds, and the value. */
  readonly value: readonly [number, string];
}

/** A real Prometheus on loopback that watches a store with the files of docs/monitoring. */
export class Prometheus {
  private constructor(
    readonly url: string,
    private readonly guard: ChildProcess,
    private readonly folder: string,
  ) {}

  /**
   * @param port the store's first port
   * @param timesFaster all times in the files are divided by it: how often is measured, over how long, for how long
   */
  static async watch({ port, timesFaster }: { port: number; timesFaster: number }): Promise<Prometheus> {
    const folder = await mkdtemp(join(tmpdir(), 'toystore-prometheus-'));
    for (const file of ['prometheus.yml', 'alerts.yml']) {
      const text = await readFile(join(monitoringFolder, file), 'utf8');
      await writeFile(join(folder, file), hastened(movedTo(port, text), timesFaster));
    }
    const address = `127.0.0.1:${await freePort()}`;
    const program = [
      'prometheus',
      `--config.file=${join(folder, 'prometheus.yml')}`,
      `--storage.tsdb.path=${join(folder, 'data')}`,
      `--web.listen-address=${address}`,
      '--log.level=warn',
    ];
    // The shell ends it when nobody holds the shell's input any more: also when the test is killed.
    const guard = spawn('sh', ['-c', '"$@" & cat >/dev/null; kill $!; wait $!', 'sh', ...program], {
      stdio: ['pipe', 'ignore', 'inherit'],
    });
    const prometheus = new Prometheus(`http://${address}`, guard, folder);
    await until('Prometheus is ready', () =>
      fetch(`${prometheus.url}/-/ready`).then(
        ({ ok }) => ok,
        () => false,
      ),
    );
    return prometheus;
  }

  async query(expression: string): Promise<readonly Series[]> {
    const { result } = await this.ask<{ result: readonly Series[] }>(`query?query=${encodeURIComponent(expression)}`);
    return result;
  }

  async alerts(): Promise<readonly Alert[]> {
    return (await this.ask<{ alerts: readonly Alert[] }>('alerts')).alerts;
  }

  /** The names of the alerts that somebody would be told of now, each once. */
  async firing(): Promise<readonly string[]> {
    const firing = (await this.alerts()).filter(({ state }) => state === 'firing');
    return [...new Set(firing.map(({ labels }) => labels['alertname'] ?? ''))].sort();
  }

  async stop(): Promise<void> {
    const exited = once(this.guard, 'exit');
    this.guard.stdin?.end();
    await exited;
    await rm(this.folder, { recursive: true, force: true });
  }

  private async ask<T>(path: string): Promise<T> {
    const answer = await fetch(`${this.url}/api/v1/${path}`);
    const { status, data, error } = (await answer.json()) as { status: string; data: T; error?: string };
    if (status !== 'success') throw new Error(`Prometheus refuses ${path}: ${error}`);
    return data;
  }
}

/** The same text for a store whose ports begin elsewhere. */
export function movedTo(port: number, text: string): string {
  return text.replaceAll(/(?<=127\.0\.0\.1:)80\d\d/g, (given) => String(port + Number(given) - basePortInFiles));
}

function hastened(text: string, times: number): string {
  const unitsMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000 };
  return text.replaceAll(
    /\b(\d+)([sm])\b/g,
    (_, count: string, unit: string) => `${Math.round((Number(count) * (unitsMs[unit] ?? 0)) / times)}ms`,
  );
}
