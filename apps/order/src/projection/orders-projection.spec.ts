import { chmod, mkdir, mkdtemp, readdir, readFile, rm, rmdir, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Logger } from '@nestjs/common';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { CsvCopy } from '@toystore/cluster';
import { computedFields, optionalFields } from '@toystore/contracts';
import { OrderStateMachine } from '@toystore/domain/order';
import { columnsOf, csvHeader, csvRows } from './orders-csv.js';
import { writeCheckpoints } from './checkpoints.js';
import { OrdersProjection } from './orders-projection.js';

let folder: string;
let path: string;

beforeEach(async () => {
  Logger.overrideLogger(false);
  folder = await mkdtemp(join(tmpdir(), 'orders-projection-'));
  path = join(folder, 'orders.csv');
});

afterEach(() => rm(folder, { recursive: true }));

function replica() {
  const machine = new OrderStateMachine();
  const projection = new OrdersProjection(machine, { ordersCsvPath: path });
  const order = (name: string): void => {
    const entry = { term: 1, time: 1_000 };
    const intent = machine.ledger.legacy.settledThrough + 1;
    machine.apply({
      ...entry,
      index: intent,
      command: { kind: 'intent', key: `k${intent}`, fingerprint: 'f', name, quantity: 1 },
    });
    machine.apply({
      ...entry,
      index: intent + 1,
      command: { kind: 'outcomes', outcomes: [{ intent, result: 'sold' }] },
    });
  };
  return { machine, projection, order };
}

async function runWith(...names: string[]): Promise<void> {
  const { projection, order } = replica();
  names.forEach(order);
  projection.onApplicationBootstrap();
  await projection.onApplicationShutdown();
}

async function archives(): Promise<string[]> {
  const names = (await readdir(folder)).filter((name) => /^orders-.*\.csv$/.test(name));
  return Promise.all(names.map((name) => readFile(join(folder, name), 'utf8')));
}

describe('OrdersProjection (writes orders.csv)', () => {
  it('has written every order to the file when shutdown completes', async () => {
    const { projection, order } = replica();
    order('tux');
    projection.onApplicationBootstrap();
    order('fox');

    await projection.onApplicationShutdown();

    expect(await readFile(path, 'utf8')).toBe('\ufeffnumber,name,quantity\n0,tux,1\n1,fox,1\n');
  });

  it('escapes product names that a spreadsheet would treat as a formula or split into columns', async () => {
    const { projection, order } = replica();
    for (const name of ['=1+1', '@x', 'car (red), 3+', '"big" bear', "O'Neill's bear", 'a;b']) order(name);
    projection.onApplicationBootstrap();

    await projection.onApplicationShutdown();

    expect((await readFile(path, 'utf8')).split('\n').slice(1, -1)).toEqual([
      "0,'=1+1,1",
      "1,'@x,1",
      '2,"car (red), 3+",1',
      '3,"""big"" bear",1',
      "4,O'Neill's bear,1",
      '5,"a;b",1',
    ]);
  });

  it('adds the cost column with the first order that has a cost, and leaves it empty for earlier orders', async () => {
    await writeFile(path, 'number,name,quantity\n0,tux,1\n');
    const { machine, projection, order } = replica();
    order('tux');
    projection.onApplicationBootstrap();
    const sale = { fingerprint: 'f', name: 'fox', quantity: 3, outcome: 'sold' } as const;
    const sales = [
      { ...sale, key: 'a', costCents: 30 },
      { ...sale, key: 'b', costCents: 0, note: 'free' },
    ];

    machine.apply({ term: 1, time: 1_000, index: 3, command: { kind: 'sales', first: 1, sales } });
    await projection.onApplicationShutdown();

    const fields = optionalFields.map(({ field }) => field).join();
    const gaps = ','.repeat(optionalFields.length - 1);
    // If these orders have a computed field that follows the time, the file also has an empty column of times.
    const hasLater = computedFields.slice(2).some((field) => machine.ledger.hasComputed[field]);
    const [titles, cells] = hasLater ? [',time_utc,.*', ',,.*'] : ['', ''];
    const rows = [`0,tux,1,${gaps},`, `1,fox,3,${gaps},0\\.30`, `2,fox,3,free${gaps},0\\.00`];
    expect(await readFile(path, 'utf8')).toMatch(
      new RegExp(`^\ufeffnumber,name,quantity,${fields},cost${titles}\n${rows.join(`${cells}\n`)}${cells}\n$`),
    );
  });

  it('adds a byte-order mark to a file that an earlier release wrote, even if the file is otherwise up to date', async () => {
    const earlier = 'number,name,quantity\n0,Teddybär,1\n';
    await writeFile(path, earlier);
    await writeCheckpoints(path, [{ orders: 1, bytes: Buffer.byteLength(earlier) }]);
    const { projection, order } = replica();
    order('Teddybär');
    order('fox');

    projection.onApplicationBootstrap();
    await projection.onApplicationShutdown();

    expect(await readFile(path, 'utf8')).toBe(`\ufeff${earlier}1,fox,1\n`);
  });

  it.each([
    ['more columns', '\ufeffnumber,name,quantity,note,cost\n0,tux,1,,\n1,fox,3,,0.30\n'],
    ['the header of an earlier release', 'number,name,quantity\n0,tux,1\n1,fox,3\n'],
  ])('leaves a file with %s unchanged while the applied log is behind it', async (_, ahead) => {
    await writeFile(path, ahead);

    await runWith();
    await runWith('tux');

    expect(await readFile(path, 'utf8')).toBe(ahead);
    expect(await archives()).toEqual([]);
  });

  it.each([
    ['orders that a restore has dropped', '\ufeffnumber,name,quantity\n0,tux,1\n1,lego,2\n2,lego,3\n'],
    ['a damaged end', `\ufeffnumber,name,quantity\n0,tux,1\n1,f${'\0'.repeat(200)}`],
    ['no header', '\0'.repeat(200)],
  ])('archives a file with %s, and writes a correct one', async (_, old) => {
    await writeFile(path, old);

    await runWith('tux', 'fox');

    expect(await readFile(path, 'utf8')).toBe('\ufeffnumber,name,quantity\n0,tux,1\n1,fox,1\n');
    expect(await archives()).toEqual([old]);
  });

  it("archives another store's file at the first order, even if that order equals its first row", async () => {
    const old = '\ufeffnumber,name,quantity\n0,tux,1\n1,fox,1\n';
    await writeFile(path, old);
    const { projection, order } = replica();
    projection.replaceAtFirstOrder();
    projection.onApplicationBootstrap();

    order('tux');
    await projection.onApplicationShutdown();

    expect(await readFile(path, 'utf8')).toBe('\ufeffnumber,name,quantity\n0,tux,1\n');
    expect(await archives()).toEqual([old]);
  });

  it('includes orders that arrived in a snapshot', async () => {
    const ahead = replica();
    ahead.order('tux');
    const { machine, projection } = replica();
    projection.onApplicationBootstrap();

    machine.restore(ahead.machine.snapshot());
    await projection.onApplicationShutdown();

    expect(await readFile(path, 'utf8')).toBe('\ufeffnumber,name,quantity\n0,tux,1\n');
  });

  it('does not block orders when the file cannot be written, and catches up later', async () => {
    await mkdir(path);
    const failing = replica();
    failing.projection.onApplicationBootstrap();
    failing.order('tux');
    await failing.projection.onApplicationShutdown();
    await rmdir(path);

    const { projection, order } = replica();
    projection.onApplicationBootstrap();
    order('tux');
    await projection.onApplicationShutdown();

    expect(failing.machine.ledger.orderCount).toBe(1);
    expect(await readFile(path, 'utf8')).toBe('\ufeffnumber,name,quantity\n0,tux,1\n');
  });

  it('compares only the last rows of a long file with the log after a restart, and rewrites the whole file if those rows differ', async () => {
    const count = 12_000;
    const first = replica();
    for (let number = 0; number < count; number++) first.order(`toy ${number % 3}`);
    first.projection.onApplicationBootstrap();
    await first.projection.onApplicationShutdown();
    const whole = await readFile(path, 'utf8');
    // Corrupt an early row. A restart verifies only the end of the file, so it does not notice this change.
    await writeFile(path, whole.replace('\n1,', '\n7,'));

    const again = replica();
    again.machine.restore(first.machine.snapshot());
    again.order('tux');
    again.projection.onApplicationBootstrap();
    await again.projection.onApplicationShutdown();
    expect(await readFile(path, 'utf8')).toBe(`${whole.replace('\n1,', '\n7,')}${count},tux,1\n`);

    const other = replica();
    for (let number = 0; number < count; number++) other.order('fox');
    other.projection.onApplicationBootstrap();
    await other.projection.onApplicationShutdown();
    const rows = (await readFile(path, 'utf8')).trimEnd().split('\n');
    expect(rows.length).toBe(count + 1);
    expect(rows[2]).toBe('1,fox,1');
  });
});

describe('replacing orders.csv', () => {
  const earlierFormat = 'number,name,quantity\n0,tux,1\n';

  afterEach(() => void jest.restoreAllMocks());

  it.each([
    ['a rewrite', 'tux'],
    ['archiving', 'fox'],
  ])('keeps its mode after %s [needs POSIX file modes]', async (_, name) => {
    await writeFile(path, earlierFormat);
    await chmod(path, 0o600);

    await runWith(name);

    expect(await readFile(path, 'utf8')).toBe(`\ufeffnumber,name,quantity\n0,${name},1\n`);
    expect((await stat(path)).mode & 0o777).toBe(0o600);
  });

  it.each([
    ['waits longer after each failed rewrite', 'orders.csv.tmp', [1_000, 2_000, 4_000]],
    ['retries any other failure every second', 'orders.csv', [1_000, 1_000, 1_000]],
  ])('%s, and succeeds later', async (_, blockedName, delays) => {
    const obstacle = join(folder, blockedName);
    await mkdir(obstacle);
    if (obstacle !== path) await writeFile(path, earlierFormat);
    const timers = jest.spyOn(globalThis, 'setTimeout').mockReturnValue({ unref: () => undefined } as never);
    const { projection, order } = replica();
    order('tux');

    projection.onApplicationBootstrap();
    for (let failures = 1; failures <= delays.length; failures++) {
      while (timers.mock.calls.length < failures) await new Promise(setImmediate);
      if (failures === delays.length) await rmdir(obstacle);
      timers.mock.lastCall![0]();
    }
    await projection.onApplicationShutdown();

    expect(timers.mock.calls.map(([, delayMs]) => delayMs)).toEqual(delays);
    expect(await readFile(path, 'utf8')).toBe(`\ufeff${earlierFormat}`);
  });

  it('keeps the old file if a snapshot with fewer orders arrives during a rewrite', async () => {
    await writeFile(path, earlierFormat);
    const { machine, projection, order } = replica();
    const empty = replica().machine.snapshot();
    order('tux');
    const { rewrite } = CsvCopy.prototype;
    jest.spyOn(CsvCopy.prototype, 'rewrite').mockImplementation(function (this: CsvCopy, write) {
      machine.restore(empty);
      return rewrite.call(this, write);
    });

    await projection.onApplicationShutdown();

    expect([await readdir(folder), await readFile(path, 'utf8')]).toEqual([['orders.csv'], earlierFormat]);
  });
});

describe('the times in orders.csv', () => {
  const start = Date.parse('2027-01-04T02:31:00Z');
  let warnings: string[];

  beforeEach(() => {
    warnings = [];
    jest.spyOn(Logger.prototype, 'warn').mockImplementation((line) => void warnings.push(String(line)));
  });
  afterEach(() => void jest.restoreAllMocks());

  /** A replica with one order for each character: a digit is its minute after `start`, and `-` means no time. */
  function withTimes(times: string, name = 'Teddybär') {
    const made = replica();
    [...times].forEach((minute, number) => {
      const sale = { key: `k${number}`, fingerprint: 'f', name, quantity: 1, outcome: 'sold', costCents: 5 } as const;
      const time = minute !== '-' && { recordedAt: start + 60_000 * Number(minute) };
      const command = { kind: 'sales', first: number + 1, sales: [{ ...sale, note: 'a,\nb' }], ...time } as const;
      made.machine.apply({ term: 1, time: 1_000, index: number + 1, command });
    });
    return made;
  }

  function csvOf(times: string, name?: string): string {
    const { ledger } = withTimes(times, name).machine;
    return csvHeader(columnsOf(ledger)) + csvRows(ledger.ordersFrom(0, Infinity), columnsOf(ledger));
  }

  async function write({ projection }: ReturnType<typeof replica>): Promise<string> {
    projection.onApplicationBootstrap();
    await projection.onApplicationShutdown();
    return readFile(path, 'utf8');
  }

  /** Installs a snapshot in a running replica that has written its file. */
  async function install(before: string, after: string): Promise<string> {
    const { machine, projection } = withTimes(before);
    const written = csvOf(before);
    projection.onApplicationBootstrap();
    while ((await readFile(path, 'utf8').catch(() => '')) !== written) await new Promise(setImmediate);
    machine.restore(withTimes(after).machine.snapshot());
    await projection.onApplicationShutdown();
    return readFile(path, 'utf8');
  }

  async function restart(before: string, after: string): Promise<string> {
    await write(withTimes(before));
    return write(withTimes(after));
  }

  it('follow the cost, from the first order that has one', async () => {
    const [undated, dated] = [await write(withTimes('-')), await write(withTimes('-0'))];

    expect(undated).not.toMatch(/2027/);
    expect(dated).toMatch(/,cost,time_utc\b.*\n0,[^]*,0\.05,(,.*)?\n1,[^]*,0\.05,2027-01-04 02:31(,.*)?\n$/);
    expect(await archives()).toEqual([]);
  });

  const long = (early: string): string => early.padEnd(12_500, '1');

  describe.each([
    ['a snapshot is installed', install],
    ['a restart', restart],
  ])('after %s', (_, change) => {
    it.each([
      ['the first times', '--', '01'],
      ['more times', '--1', '001'],
      ['more times and more orders', '-1', '012'],
      ['a time before the last checkpoint', long('-'), long('0')],
    ])('are rewritten if the ledger has %s', async (_what, before, after) => {
      expect(await change(before, after)).toBe(csvOf(after));
      expect([await archives(), warnings]).toEqual([[], []]);
    });

    it.each([
      ['no times', '01', '--'],
      ['fewer times', '012', '0-2'],
      ['as many times, but of other orders', '0-2', '-12'],
      ['no time before the last checkpoint', long('0'), long('-')],
    ])('are archived and rewritten if the ledger has %s', async (_what, before, after) => {
      expect(await change(before, after)).toBe(csvOf(after));
      expect([await archives(), warnings]).toEqual([[csvOf(before)], [expect.stringContaining('has times of orders')]]);
    });

    it.each([
      ['the last order', '01', '02'],
      ['an earlier order', '012', '022'],
      ['an order, and fewer orders', '012', '03'],
      ['an order, and more orders', '01', '023'],
      ['an order after one that only the ledger has a time for', '-12', '03'],
      ['an order after one that only the file has a time for', '012', '-3'],
      ['the orders around the last checkpoint', long('0'), '0'.padEnd(12_500, '2')],
    ])('contradict a ledger with another time for %s, so the file is archived', async (_what, before, after) => {
      expect(await change(before, after)).toBe(csvOf(after));
      expect([await archives(), warnings]).toEqual([
        [csvOf(before)],
        [expect.stringContaining('has data that the log lacks')],
      ]);
    });
  });

  it.each(['-', '0-', '01', '-1'])('stay unchanged in a file that is ahead of a ledger with %s', async (times) => {
    await writeFile(path, csvOf('0-2'));

    expect(await write(withTimes(times))).toBe(csvOf('0-2'));
    expect(await archives()).toEqual([]);
  });

  it('are rewritten without an archive wherever a crash has truncated the file', async () => {
    const whole = Buffer.from(csvOf('-1'));

    for (let length = whole.indexOf('\n') + 1; length < whole.length; length++) {
      await writeFile(path, whole.subarray(0, length));
      expect(await write(withTimes('01'))).toBe(csvOf('01'));
    }

    expect(await archives()).toEqual([]);
  });

  it.each([
    ['another name', csvOf('-1', 'fox')],
    ['text in place of a time', csvOf('01').replace('2027-01-04 02:31', 'yesterday')],
    ['the start of another time at the end of the file', csvOf('01').replace(/2027-01-04 02:32[^]*/, '2026-12')],
    ['a part of a time', csvOf('01').replace('2027-01-04 02:31', '2027')],
  ])('do not excuse %s, which archives the file', async (_, old) => {
    await writeFile(path, old);

    expect(await write(withTimes('01'))).toBe(csvOf('01'));
    expect([await archives(), warnings]).toEqual([[old], [expect.stringContaining('has data that the log lacks')]]);
  });
});
