import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, realpathSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import { findFreeBasePort, type StatusReport } from '@toystore/lab';
import { copyCheckout } from '@toystore/packing/checkout-copy';
import { Debugger } from '../debugger.js';
import { until } from '../store-under-test.js';
import { taskGraph } from '../task-graph.js';

jest.setTimeout(400_000);

const parts = [
  'apps/catalog',
  'apps/order',
  'apps/frontend',
  'libs',
  'tools/harness',
  'tools/lab',
  'data/toys.csv',
  'tsconfig.base.json',
];

// These tests run in order and share one set of processes: the commands of Nx's task graph, in a copy of the checkout.
describe('nx serve frontend [needs a POSIX shell]', () => {
  const tasks: ChildProcess[] = [];
  let copy: string;
  let source: string;
  let original: string;
  let output = '';
  let port: number;

  async function untilPrinted(text: string): Promise<void> {
    await until(`"${text}" is printed`, () => Promise.resolve(output.includes(text)), 180_000).catch((error: Error) => {
      throw new Error(`${error.message}\n${output}`);
    });
  }

  function saveByRename(content: string): void {
    output = '';
    writeFileSync(`${source}.new`, content);
    // Backdate the file, so that it is older than the build's output, like a file that was saved during a build.
    utimesSync(`${source}.new`, 1000, 1000);
    renameSync(`${source}.new`, source);
  }

  const stop = (): Promise<unknown> =>
    Promise.all(tasks.map((task) => (task.kill('SIGINT') ? once(task, 'exit') : Promise.resolve())));
  const get = async (path: string): Promise<string> => (await fetch(`http://127.0.0.1:${port}${path}`)).text();
  const lab = async (command: string): Promise<string> => {
    const options = { cwd: copy, env: { PATH: process.env['PATH'] } };
    return (await promisify(execFile)(process.execPath, ['tools/lab/dist/main.js', ...command.split(' ')], options))
      .stdout;
  };
  const status = async (): Promise<StatusReport> => JSON.parse(await lab('status --json')) as StatusReport;

  beforeAll(() => {
    copy = realpathSync(mkdtempSync(join(tmpdir(), 'toystore-serve-')));
    source = join(copy, 'apps/frontend/src/products/unknown-product.ts');
  });
  afterAll(async () => {
    await stop();
    rmSync(copy, { recursive: true, force: true });
  });

  it('starts no service if the first build fails', async () => {
    const inspect = `--inspect=order-3 --inspect-port=${await freePort()}`;
    const { graph, tasks: plan } = await taskGraph(`serve frontend ${inspect}`);
    port = await findFreeBasePort();
    copyCheckout(copy, parts);
    writeFileSync(join(copy, '.env.local'), `PORT=${port}\n`);
    original = readFileSync(source, 'utf8');
    saveByRename(`${original}const unused = 1;\n`);
    // The lab's commands run without this secret in their environment.
    const env = { PATH: process.env['PATH'], CLUSTER_SECRET: 'a secret that only the tasks of nx serve have' };
    for (const { target, overrides } of Object.values(plan.tasks).filter(({ target }) => target.target !== 'build')) {
      const command = graph.nodes[target.project]?.data.targets[target.target]?.options?.command;
      const args = overrides.__overrides_unparsed__;
      const task = spawn(`exec ${command} ${args.join(' ')}`, { cwd: copy, shell: true, env });
      for (const stream of [task.stdout, task.stderr]) stream.on('data', (text: Buffer) => (output += String(text)));
      tasks.push(task);
    }

    await untilPrinted('The build failed');

    expect(Object.keys(plan.tasks)).not.toContain('frontend:build');
    expect(output).toContain('TS6133');
    expect(output).not.toContain('listening');
  });

  it('starts the store after the next save, on the port from .env.local and with human-readable logs', async () => {
    saveByRename(original);

    await untilPrinted(`The toy store is open: http://127.0.0.1:${port}`);
    const order = await fetch(`http://127.0.0.1:${port}/orders`, {
      method: 'POST',
      body: '{"name":"tux","quantity":1}',
    });
    await untilPrinted('The build is up to date');
    await untilPrinted('method=DELETE path=/cache/products/tux?');

    expect(await order.json()).toMatchObject({ data: { order_number: 0 } });
    expect(output).toMatch(new RegExp(`^order-1 +[\\d:]{8} info +listening url=http://127.0.0.1:${port + 11}$`, 'm'));
    expect(output).not.toContain('{"time"');
  });

  it('stops the named replica at a line of TypeScript, and takes orders while it is paused', async () => {
    const inspectors = [...output.matchAll(/^(\S+) +Debugger listening on (\S+)/gm)];
    expect(inspectors.map(([, name]) => name)).toEqual(['order-3']);
    const client = await Debugger.attach(inspectors[0]?.[2] as string);
    try {
      await client.breakAt(join(copy, 'libs/domain/src/order/admission/place-order.ts'), 'this.inFlight += 1');
      await until('order-3 leads', async () => (await status()).leader === 'order-3');

      const order = fetch(`http://127.0.0.1:${port}/orders`, { method: 'POST', body: '{"name":"fox","quantity":1}' });

      expect(await client.evaluate('request.name')).toBe('fox');
      expect(await (await order).json()).toMatchObject({ data: { order_number: 1 } });
    } finally {
      client.detach();
    }
  });

  it('keeps serving after a compile error, and restarts the frontend when the fix is saved by an atomic rename', async () => {
    saveByRename(`${original}export const broken: number = '';\n`);
    await untilPrinted('The build failed');
    expect(output).toContain('TS2322');
    expect(await get('/products/Tux')).toContain('did you mean');

    saveByRename(original.replace('did you mean', 'perhaps'));
    await untilPrinted('The toy store is open');

    expect(await get('/products/Tux')).toContain('perhaps');
    expect(output.match(/^\S+(?= +Restarting)/gm)).toEqual(['frontend']);
  });

  it('lets the lab inspect, verify, correct and export the store after that restart', async () => {
    expect((await status()).services.map(({ state }) => state)).toEqual(Array(5).fill('running'));
    expect(await lab('verify')).toContain('Every invariant holds: 2 orders on 3 replicas');
    expect(await lab('explain tux --json')).toContain('"explained"');
    expect(await lab('export backup')).toContain('has 2 orders');
    await lab('toys export list.csv');
    await lab('toys set tux --price 3.21');
    expect(await get('/products/tux')).toContain('3.21');
    await lab('toys import list.csv');
    expect(await get('/products/tux')).toContain('25.99');
    await expect(lab('kill leader')).rejects.toThrow("kill needs the lab's supervisor");
  });

  it('lets the lab report a killed replica as unchecked, and restarts only that replica when a file is touched', async () => {
    const { services } = await status();

    process.kill(services.find(({ name }) => name === 'order-1')?.pid as number, 'SIGKILL');
    await untilPrinted('The process has ended');

    expect(await lab('verify --allow-unchecked')).toContain('Not checked: order-1 (dead)');
    output = '';
    utimesSync(join(copy, 'apps/order/src/main.ts'), new Date(), new Date());
    await untilPrinted(`listening url=http://127.0.0.1:${port + 11}`);
    expect(await lab('verify')).toContain('on 3 replicas');
    expect(output.match(/^\S+(?= +Restarting)/gm)).toEqual(['order-1']);
  });

  it('shuts every service down when its task is interrupted', async () => {
    output = '';

    await stop();

    await until('five services have stopped', () =>
      Promise.resolve(output.match(/ stopped .*clean=true/g)?.length === 5),
    );
    await expect(get('/products')).rejects.toThrow();
    await expect(status()).rejects.toThrow('No store is running');
  });
});
