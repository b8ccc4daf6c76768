import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startStoreUnderTest, type StoreUnderTest } from '../store-under-test.js';
import { hasPrometheus, monitoringFolder, movedTo } from '../monitoring/prometheus.js';
import { runRunbookCommand, Runbook } from '../monitoring/runbook.js';

const run = promisify(execFile);
const runbook = new Runbook();
const read = (file: string): Promise<string> => readFile(join(monitoringFolder, file), 'utf8');
const checkout = join(import.meta.dirname, '../../../../');

if (!hasPrometheus) console.warn('NO PROMETHEUS: the alerts are not tested here. Debian: apt-get install prometheus.');

(hasPrometheus ? describe : describe.skip)('the Prometheus configuration and alert rules', () => {
  it.each(['prometheus.yml', 'prometheus-three-machines.yml'])(
    '%s and its alert rules pass promtool check config',
    async (file) => {
      const { stdout } = await run('promtool', ['check', 'config', join(monitoringFolder, file)]);

      expect(stdout).toMatch(/SUCCESS: \d+ rules found/);
    },
  );

  it('the alert rules fire only when an operator has to act, as the cases in alerts.test.yml specify', async () => {
    const tests = join(import.meta.dirname, '../monitoring/alerts.test.yml');

    await expect(run('promtool', ['test', 'rules', tests])).resolves.toMatchObject({ stderr: '' });
  });

  it('the job alerts in job-alerts.yml fire as the cases in job-alerts.test.yml specify', async () => {
    const tests = join(import.meta.dirname, '../monitoring/job-alerts.test.yml');

    await expect(run('promtool', ['test', 'rules', tests])).resolves.toMatchObject({ stderr: '' });
  });

  it.each(['alerts.yml', 'job-alerts.yml', 'dashboard.json'])(
    '%s aggregates only by explicitly listed labels, because scrape targets may have extra labels',
    async (file) => {
      // `ignoring (name)` matches two series of the same target, so it is independent of that target's labels.
      expect(await read(file)).not.toMatch(/\bwithout \(|\bignoring \((?!name\))/);
    },
  );
});

describe('the runbook', () => {
  it('has a table row and a section for each alert, and the alert links to that section', async () => {
    const rules = (await read('alerts.yml')).split('- alert: ').slice(1);
    const rows = rules.map((rule) => {
      const [name = ''] = rule.split('\n', 1);
      const [severity, minutes, link] = [
        /severity: (\w+)/,
        /for: (\d+)m/,
        /runbook_url: docs\/store\/runbook\.md#(\S+)/,
      ].map((pattern) => pattern.exec(rule)?.[1]);
      expect(runbook.section(name)).toMatch(/\*\*Impact\.\*\*[^]+\*\*Fix\.\*\*/);
      return `| [${name}](#${link}) | ${severity} | ${minutes === undefined ? 'No delay' : `${minutes} min`} |`;
    });

    expect(rows.length).toBeGreaterThan(5);
    expect(rows.filter((row) => !runbook.text.includes(row))).toEqual([]);
  });

  it('explains only log messages that exist in the source code', async () => {
    const messages = [...runbook.section('Log messages').matchAll(/^- `([^`]+)`:/gm)].map(([, found = '']) => found);
    const sources = ['apps', 'libs']
      .flatMap((group) => readdirSync(join(checkout, group)).map((project) => join(checkout, group, project, 'src')))
      .filter((folder) => existsSync(folder))
      .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)))
      .filter((file) => file.endsWith('.ts') && !file.endsWith('.spec.ts'))
      .map((file) => readFileSync(file, 'utf8'));

    expect(messages).not.toEqual([]);
    expect(messages.filter((text) => !sources.some((source) => source.includes(text)))).toEqual([]);
  });
});

describe('a running toy store', () => {
  let sut: StoreUnderTest;
  beforeAll(async () => void (sut = await startStoreUnderTest()), 180_000);
  afterAll(() => sut?.stop(), 60_000);

  const port = (): number => Number(new URL(sut.store.url).port);

  it('exposes every metric that the alerts and the dashboard use', async () => {
    const addresses = [...movedTo(port(), await read('prometheus.yml')).matchAll(/127\.0\.0\.1:\d+/g)];
    const responses = await Promise.all(
      addresses.map(async ([address]) => (await fetch(`http://${address}/metrics`)).text()),
    );
    const metrics = responses.join('\n');
    const used = `${await read('alerts.yml')} ${await read('dashboard.json')}`.matchAll(
      /\b(?:toystore|leader|cache|process|nodejs)_\w+/g,
    );
    const names = [...new Set([...used].map(([name]) => name))];

    expect(responses).toHaveLength(5);
    expect(names.length).toBeGreaterThan(10);
    // Metrics that apply only if PostgreSQL or etcd stores the log have a TYPE line here, but no sample.
    expect(names.filter((name) => !new RegExp(`^(# TYPE )?${name}[ {]`, 'm').test(metrics))).toEqual([]);
  });

  it('can be inspected and repaired with the commands of the runbook [needs a POSIX shell]', async () => {
    const store = { port: port(), dataDir: sut.dataDir };
    // Skip the commands for etcd (port 2379), which this store does not use.
    const commands = new Set(runbook.commands().filter((command) => !command.includes(':2379')));
    expect(commands).toContain('npm run lab -- status');

    const complaints: string[] = [];
    for (const command of commands) {
      const { stderr } = await runRunbookCommand(command, store);
      // A pipeline's exit code hides a failure of its first command, so check stderr.
      if (/no such|not found|invalid|denied/i.test(stderr)) complaints.push(`${command}: ${stderr}`);
    }
    expect(complaints).toEqual([]);
  }, 180_000);
});
