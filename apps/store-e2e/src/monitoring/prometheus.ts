import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@quorumkit/leader/testing';
import { RunningProgram } from '@toystore/harness';

/** The monitoring configuration files that operators copy. */
export const monitoringFolder = join(import.meta.dirname, '../../../../docs/monitoring/');
/** Whether Prometheus is installed. On Debian, install it with `apt-get install prometheus`. */
export const hasPrometheus = spawnSync('prometheus', ['--version']).status === 0;

/** The base port that the files in docs/monitoring use. A store's other ports are offsets from it. */
const basePortInFiles = 8080;

export interface Alert {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly state: 'pending' | 'firing';
}

export interface Series {
  readonly metric: Readonly<Record<string, string>>;
  /** The timestamp in seconds, and the value. */
  readonly value: readonly [number, string];
}

/** A real Prometheus on loopback that watches a store with the files of docs/monitoring. */
export class Prometheus {
  private constructor(
    readonly url: string,
    private readonly running: RunningProgram,
    private readonly folder: string,
  ) {}

  /**
   * @param port - The store's base port.
   * @param timesFaster - Divides every duration in the files: scrape intervals, range windows and `for` clauses.
   */
  static async watch({ port, timesFaster }: { port: number; timesFaster: number }): Promise<Prometheus> {
    const folder = await mkdtemp(join(tmpdir(), 'toystore-prometheus-'));
    for (const file of ['prometheus.yml', 'alerts.yml']) {
      const text = await readFile(join(monitoringFolder, file), 'utf8');
      await writeFile(join(folder, file), spedUp(movedTo(port, text), timesFaster));
    }
    const address = `127.0.0.1:${await freePort()}`;
    const running = new RunningProgram('prometheus', [
      `--config.file=${join(folder, 'prometheus.yml')}`,
      `--storage.tsdb.path=${join(folder, 'data')}`,
      `--web.listen-address=${address}`,
    ]);
    await running.printed('Server is ready to receive web requests');
    return new Prometheus(`http://${address}`, running, folder);
  }

  async query(expression: string): Promise<readonly Series[]> {
    const { result } = await this.callApi<{ result: readonly Series[] }>(
      `query?query=${encodeURIComponent(expression)}`,
    );
    return result;
  }

  async alerts(): Promise<readonly Alert[]> {
    return (await this.callApi<{ alerts: readonly Alert[] }>('alerts')).alerts;
  }

  /** Returns the sorted, distinct names of the alerts that are firing. */
  async firing(): Promise<readonly string[]> {
    const firing = (await this.alerts()).filter(({ state }) => state === 'firing');
    return [...new Set(firing.map(({ labels }) => labels['alertname'] ?? ''))].sort();
  }

  async stop(): Promise<void> {
    await this.running.end('SIGTERM');
    await rm(this.folder, { recursive: true, force: true });
  }

  private async callApi<T>(path: string): Promise<T> {
    const response = await fetch(`${this.url}/api/v1/${path}`);
    const { status, data, error } = (await response.json()) as { status: string; data: T; error?: string };
    if (status !== 'success') throw new Error(`Prometheus rejected ${path}: ${error}`);
    return data;
  }
}

/** Rewrites the ports in the text for a store with a different base port. */
export function movedTo(port: number, text: string): string {
  return text.replaceAll(/(?<=127\.0\.0\.1:)80\d\d/g, (given) => String(port + Number(given) - basePortInFiles));
}

function spedUp(text: string, times: number): string {
  const unitsMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000 };
  return text.replaceAll(
    /\b(\d+)([sm])\b/g,
    (_, count: string, unit: string) => `${Math.round((Number(count) * (unitsMs[unit] ?? 0)) / times)}ms`,
  );
}
