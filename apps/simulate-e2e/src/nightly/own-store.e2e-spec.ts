import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import { inWorkspace } from '@toystore/simulate/workspace';
import type { CheckResult } from '@toystore/teach/own-store/checker';
import { isListening, processesWith } from '@toystore/teach/own-store/process-table';

jest.setTimeout(900_000);

let folder: string;
let ports: number[];
const at = (path: string) => join(folder, path);
const processes = () => processesWith(`TMPDIR=${at('tmp')}`);
const isStopped = (pid?: number) => /^State:\s+T/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'own-store-spec-'));
  ports = await Promise.all(Array.from({ length: 6 }, freePort));
  for (const name of ['store', 'tmp']) mkdirSync(at(name));
  copyFileSync(inWorkspace('apps/simulate-e2e/src/nightly/student-store.py'), at('store/store.py'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function studentStore(options = '', wrap = (command: string) => command) {
  const [frontend, catalog, ...replicas] = [0, 1, 2, 3, 4].map((role) =>
    wrap(`python3 store.py ${role} ${ports} ${options}`),
  );
  return { items: ['ball', 'drum', 'kite', 'robot', 'train'], frontend, catalog, replicas };
}

function ourStore() {
  const members = [1, 2, 3].map((id) => `order-${id}=http://127.0.0.1:${ports[id + 1]};${id}`);
  const peers = `MEMBERS='${members}' CATALOG_URL=http://127.0.0.1:${ports[1]}`;
  const toys = inWorkspace('data/toys.csv');
  const command = (app: string, id: string, role: number, settings: string) =>
    `CLUSTER_SECRET=${'s'.repeat(40)} HOST=127.0.0.1 PORT=${ports[role]} NODE_ID=${id} DATA_DIR=${id} ${settings} node '${inWorkspace(`apps/${app}/bundle/main.js`)}'`;
  return {
    items: readFileSync(toys, 'utf8').match(/(?<=\n)[^,]+/g),
    frontend: command('frontend', 'frontend-1', 0, `${peers} INTERNAL_PORT=${ports[5]}`),
    catalog: command('catalog', 'catalog', 1, `TOYS_CSV='${toys}'`),
    replicas: [1, 2, 3].map((id) => command('order', `order-${id}`, id + 1, peers)),
  };
}

function start(store: object, ...flags: string[]) {
  writeFileSync(at('store/store.json'), JSON.stringify({ url: `http://127.0.0.1:${ports[0]}`, ...store }));
  const args = [inWorkspace('tools/simulate/dist/main.js'), 'own-store', at('store/store.json'), ...flags];
  return spawn(process.execPath, args, { env: { PATH: process.env['PATH'], TMPDIR: at('tmp') } });
}

async function run(store: object, ...flags: string[]) {
  const child = start(store, ...flags);
  const [stdout, stderr] = await Promise.all([child.stdout.toArray(), child.stderr.toArray(), once(child, 'close')]);
  await untilNoProcess();
  expect(readdirSync(at('store'))).toEqual(['store.json', 'store.py']);
  expect(readdirSync(at('tmp')).filter((name) => name.startsWith('own-store'))).toEqual([]);
  return { exitCode: child.exitCode, stdout: stdout.join(''), stderr: stderr.join('') };
}

async function untilNoProcess() {
  for (let waits = 0; waits < 300 && processes().length > 0; waits++) await sleep(100);
  expect(processes()).toEqual([]);
}

async function grade(store: object, ...flags: string[]) {
  const { exitCode, stdout } = await run(store, '--json', ...flags);
  const report = JSON.parse(stdout) as { checks: CheckResult[]; score: object };
  return { exitCode, ...report, others: report.checks.filter(({ result }) => result !== 'passed') };
}

describe('own-store', () => {
  it("passes this project's store in every check, and measures its cache", async () => {
    const report = await grade(ourStore());

    expect(report).toMatchObject({ exitCode: 0, others: [], score: { passed: 14, total: 14 } });
    expect(report.checks.find(({ name }) => name === 'lru-eviction')?.detail).toContain('the 7 items');
  });

  it('passes a correct small store in every check on a busy machine', async () => {
    const spin = 'while (performance.now() < 900_000);';
    const busy = Array.from({ length: availableParallelism() }, () => spawn(process.execPath, ['-e', spin]));

    const report = await grade(studentStore()).finally(() => busy.forEach((child) => child.kill()));

    expect(report).toMatchObject({ exitCode: 0, others: [], score: { passed: 14, total: 14 } });
    expect(report.checks.filter(({ evidence }) => evidence.length === 0)).toEqual([]);
  });

  it('does not check restocks in the stock-trading form, nor eviction if all items fit', async () => {
    const others = ['restocking', 'lru-eviction', 'restock-invalidation'].map((name) => ({
      name,
      result: 'not-checked',
    }));

    expect(await grade(studentStore('stocks large-cache'))).toMatchObject({ exitCode: 0, others });
  });

  it.each([
    ['no-lookup', 'api', 'order 2 was not found'],
    ['wrong-error', 'errors', 'unknown item was not rejected'],
    ['no-lock', 'overselling', 'had a stock of'],
    ['no-lock-when-low long-race', 'overselling', 'had a stock of 11'],
    ['no-lock long-race refill-below-1', 'overselling', 'had a stock of 100'],
    ['no-restock', 'restocking', 'could not be ordered again'],
    ['no-cache', 'cache', 'No repeated read'],
    ['fifo', 'lru-eviction', 'holds 4 items, but evicted'],
    ['lfu', 'lru-eviction', 'but evicted'],
    ['quiet-sale', 'sale-invalidation', 'stock of 100 after the sale of 1'],
    ['late-fill', 'concurrent-invalidation', 'after the sale of'],
    ['late-fill refill-below-90', 'concurrent-invalidation', 'was not topped up'],
    ['rare-race', 'concurrent-invalidation', 'in round'],
    ['rare-race tops-up', 'concurrent-invalidation', 'was not topped up'],
    ['late-fill-after-pause', 'concurrent-invalidation', 'in round'],
    ['rare-race orders-time-out reads-time-out', 'concurrent-invalidation', 'in round'],
    ['quiet-restock', 'restock-invalidation', 'still showed 0'],
    ['no-failover', 'failover', 'Replica 2 was killed'],
    ['no-replication', 'replication', 'was not found'],
    ['replicates-latest', 'replication', 'was not found'],
    ['no-disk', 'restart', 'Two orders received the number'],
    ['ten-orders', 'load', 'valid-responses'],
  ])('finds the bug %s with the check %s', async (bug, name, detail) => {
    expect(await grade(studentStore(bug), '--check', name, '--timeout', '8')).toMatchObject({
      exitCode: 1,
      others: [{ name, result: 'failed', detail: expect.stringContaining(detail) }],
    });
  });

  it.each([
    ['no-catch-up', /Two orders received the number (\d+)/, 2],
    ['recovers-oldest', /order (\d+) was not found/, 1],
    ['recovers-newest', /order (\d+) was not found/, 1],
  ])('finds the bug %s with the check catch-up, and shows the order and the kills', async (bug, failure, requests) => {
    const { exitCode, others } = await grade(studentStore(bug), '--check', 'catch-up', '--timeout', '8');

    expect({ exitCode, others }).toMatchObject({ exitCode: 1, others: [{ detail: expect.stringMatching(failure) }] });
    const [{ detail, evidence }] = others as [CheckResult];
    const isRequest = (line: string) => line.includes(`"order_number": ${failure.exec(detail)?.[1]}}`);
    expect(evidence.filter(isRequest).length).toBeGreaterThanOrEqual(requests);
    expect(evidence).toEqual(expect.arrayContaining(['Replica 1 is killed.', 'Replica 2 is killed.']));
    expect(evidence.filter((line) => line.startsWith('POST /orders')).length).toBeLessThan(20);
  });

  it.each([
    ['needs-previous', 'restart'],
    ['waits-for-last', 'restart'],
    ['needs-all', 'api'],
    ['needs-all exits-quietly', 'api'],
    ['elects-once', 'api'],
    ['needs-all elects-once', 'api'],
    ['frontend-numbers', 'restart'],
    ['rejects-overlaps', 'replication'],
    ['slow-orders', 'catch-up'],
    ['repeats-a-number', 'catch-up'],
    ['stocks small-stock', 'catch-up'],
    ['tops-up', 'concurrent-invalidation'],
    ['refill-below-20', 'concurrent-invalidation'],
    ['refill-below-90', 'concurrent-invalidation'],
    ['refill-below-90 orders-time-out', 'concurrent-invalidation'],
    ['adds-one', 'concurrent-invalidation'],
    ['refill-below-100', 'sale-invalidation'],
    ['orders-time-out', 'concurrent-invalidation'],
    ['reads-time-out', 'concurrent-invalidation'],
    ['refill-below-5', 'overselling'],
    ['refill-below-20', 'overselling'],
    ['small-stock refill-below-3', 'overselling'],
  ])('passes a correct store with %s in the check %s', async (options, name) => {
    const { checks } = await grade(studentStore(options), '--check', name, '--timeout', '8');

    expect(checks).toMatchObject([{ result: 'passed', detail: expect.not.stringContaining('frontend was restarted') }]);
  });

  it('leaves enough stock for replication if one item has a small stock and no restock', async () => {
    const store = { ...studentStore('stocks one-item small-stock'), items: ['ball'] };

    expect(await grade(store, '--check', 'replication', '--timeout', '8')).toMatchObject({ others: [] });
  });

  it.each([
    ['gives-up', 'passed'],
    ['gives-up no-disk', 'failed'],
  ])('restarts the frontend of a store with %s, and says so', async (options, result) => {
    const { checks } = await grade(studentStore(options), '--check', 'restart', '--timeout', '4');

    expect(checks).toMatchObject([{ result, detail: expect.stringContaining('The frontend was restarted too') }]);
  });

  it('shows the traceback of a service that keeps running, and the output of the others', async () => {
    const { others } = await grade(studentStore('lookup-raises'), '--check', 'api', '--timeout', '4');

    expect(others[0]?.evidence).toEqual(
      expect.arrayContaining(["KeyError: 'no order table'", 'The catalog printed:', 'The frontend printed:']),
    );
  });

  it.each(['frontend', 'replicas'])('fails a crash of the %s at the start, with its output', async (part) => {
    const crash = 'echo no module; exit 3';
    const store = { ...studentStore(), [part]: part === 'replicas' ? [crash, crash, crash] : crash };

    expect((await grade(store, '--check', 'api')).others).toMatchObject([
      { detail: expect.stringContaining('exit code 3 when'), evidence: expect.arrayContaining(['no module']) },
    ]);
  });

  it.each([
    ['The catalog', 'crashes', 1, ''],
    ['Replica 3', 'keeps running', 4, ' || sleep 900'],
  ])('grades nothing if another program has a port: %s %s', async (name, _behaviour, role, suffix) => {
    const server = createServer((_request, response) => response.end()).listen(ports[role], '127.0.0.1');
    await once(server, 'listening');
    const store = studentStore('', (command) => `${command}${suffix}`);

    const result = await run(store, '--json', '--timeout', '4').finally(() => server.close());

    expect(result).toMatchObject({
      exitCode: 2,
      stdout: '',
      stderr: expect.stringContaining(`${name} reported that its address is in use`),
    });
  });

  it('retries a service whose port is taken only for a moment', async () => {
    const failOnce = 'test -e tried || { touch tried; echo Address already in use; exit 1; }';
    const store = studentStore();

    const report = await grade({ ...store, catalog: `${failOnce}; ${store.catalog}` }, '--check', 'api');

    expect(report).toMatchObject({ exitCode: 0, others: [] });
  });

  it.each(['', 'waits-for-last'])('fails two replicas on one port, with the options "%s"', async (options) => {
    // Like Node.js and Go, the wrapper names the port. It keeps running, which spares the test the retries.
    const report = options === '' ? 'true' : `echo "address already in use 127.0.0.1:${ports[2]}"`;
    const store = studentStore(options, (command) => `${command} || ${report}; sleep 900`);
    const replicas = [0, 0, 2].map((replica) => store.replicas[replica]);

    expect(await grade({ ...store, replicas }, '--check', 'api', '--timeout', '4')).toMatchObject({
      exitCode: 1,
      others: [{ result: 'failed', detail: expect.stringContaining('its address is in use') }],
    });
  });

  it('shows the output of a service that does not start, as text, and skips the other checks', async () => {
    const store = { ...studentStore(), catalog: String.raw`printf '\033[2J<no module>'; exit 3` };

    const { exitCode, stdout } = await run(store, '--junit', at('report.xml'));

    expect(exitCode).toBe(1);
    expect(stdout).toContain('The catalog ended with exit code 3. It printed:\n   [2J<no module>');
    expect(readFileSync(at('report.xml'), 'utf8')).toMatch(
      /tests="14" failures="1" errors="0" skipped="13".*&#60;no module/s,
    );
  });

  it('names a URL at which the frontend does not listen', async () => {
    const { others } = await grade({ ...studentStore(), url: `http://127.0.0.1:${ports[5]}` }, '--timeout', '1');

    expect(others[0]).toMatchObject({ result: 'failed', detail: expect.stringContaining('Nothing listens at') });
  });

  it('does not start if another program listens at the URL', async () => {
    const handle = jest.fn();
    const server = createServer(handle).listen(ports[0], '127.0.0.1');
    await once(server, 'listening');

    const result = await run(studentStore()).finally(() => server.close());

    expect(result).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('already listens') });
    expect(handle).not.toHaveBeenCalled();
  });

  it.each(['SIGINT', 'SIGKILL'] as const)(
    'leaves no process after %s, even outside its process group',
    async (signal) => {
      const checker = start(
        studentStore('no-cache', (command) => `setsid ${command} &`),
        '--check',
        'cache',
      );
      while (processes().filter(isListening).length < 5 && checker.exitCode === null) await sleep(100);

      expect(checker.kill(signal)).toBe(true);

      await untilNoProcess();
    },
  );

  it.each(['SIGINT', 'SIGTERM', 'SIGKILL'] as const)('leaves no paused process after %s', async (signal) => {
    const store = studentStore();
    const checker = start(
      { ...store, catalog: `setsid ${store.catalog} & wait` },
      '--check',
      'concurrent-invalidation',
    );
    // The checker is stopped for each look, so that it cannot end the pause before it receives the signal.
    while (checker.kill('SIGSTOP')) {
      while (checker.exitCode === null && !isStopped(checker.pid)) await sleep(1);
      if (processes().some((pid) => pid !== checker.pid && isListening(pid) && isStopped(pid))) break;
      checker.kill('SIGCONT');
      await sleep(50);
    }

    expect(checker.kill(signal)).toBe(true);
    checker.kill('SIGCONT');

    await untilNoProcess();
  });
});
