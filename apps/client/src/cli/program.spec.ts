import { describe, expect, it } from '@jest/globals';
import { clientProgram, type ClientArguments } from './program.js';

async function parse(...args: string[]): Promise<ClientArguments | undefined> {
  let parsed: ClientArguments | undefined;
  const program = clientProgram((options) => {
    parsed = options;
    return Promise.resolve();
  });
  await program.configureOutput({ writeErr: () => undefined }).parseAsync(['node', 'client', ...args]);
  return parsed;
}

describe('client command line', () => {
  it('runs five clients with twenty requests each against the local store by default', async () => {
    expect(await parse()).toMatchObject({ clients: 5, requests: 20, prob: [0.2], url: ['http://127.0.0.1:8080'] });
  });

  it('leaves the output folder undefined by default, and sets it with --out or disables it with --no-out', async () => {
    expect((await parse())?.out).toBeUndefined();
    expect((await parse('--out', 'dir'))?.out).toBe('dir');
    expect((await parse('--no-out'))?.out).toBe(false);
  });

  it('parses every option', async () => {
    expect(
      await parse(
        '--clients',
        '2',
        '--requests',
        '9',
        '--prob',
        '0..1:0.5',
        '--url',
        'http://localhost:9000/',
        '--seed',
        '7',
        '--out',
        'dir',
        '--json',
        '--seconds',
        '3',
        '--html',
        'report.html',
      ),
    ).toEqual({
      clients: 2,
      requests: 9,
      prob: [0, 0.5, 1],
      url: ['http://localhost:9000'],
      seed: 7,
      out: 'dir',
      json: true,
      seconds: 3,
      html: 'report.html',
    });
  });

  it('accepts the URLs of several frontends', async () => {
    expect(await parse('--url', 'http://127.0.0.1:8080,http://127.0.0.1:8083/')).toMatchObject({
      url: ['http://127.0.0.1:8080', 'http://127.0.0.1:8083'],
    });
  });

  it('parses --toys, --restock and --pause, the options for testing a third-party store', async () => {
    expect(await parse('--toys', 'Tux, Toy car', '--restock', '100', '--pause', '20')).toMatchObject({
      toys: ['Tux', 'Toy car'],
      restock: { kind: 'sold-out', level: 100 },
      pause: 20,
    });
  });

  it.each([
    [[], undefined],
    [['--idempotency-keys'], true],
    [['--no-idempotency-keys'], false],
  ])(
    'sets idempotencyKeys only if --idempotency-keys or --no-idempotency-keys is given (arguments %j, value %s)',
    async (args, expected) => {
      expect((await parse(...args))?.idempotencyKeys).toBe(expected);
    },
  );

  it.each([
    ['--toys', 'Tux,'],
    ['--restock', '0'],
    ['--restock', 'sometimes'],
    ['--clients', '0'],
    ['--clients', 'five'],
    ['--requests', '-1'],
    ['--seconds', '0'],
    ['--prob', '1.5'],
    ['--url', 'localhost'],
    ['--url', 'http://127.0.0.1:8080,'],
    ['--url', 'http://127.0.0.1:8080/products'],
    ['--seed', '4294967296'],
    ['--colour', 'red'],
  ])('rejects the invalid arguments %s %s', async (...args) => {
    await expect(parse(...args)).rejects.toMatchObject({ name: 'CommanderError' });
  });
});
