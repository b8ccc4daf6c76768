import { describe, expect, it } from '@jest/globals';
import { Command } from 'commander';
import { type LabCommand, parseLabCommand } from '../control/lab-command.js';
import { LabError } from '../lab-error.js';
import { addToyCorrections } from './toy-corrections.js';

const before = { name: 'tux', quantity: 7, priceCents: 2599 };
const removed = { before, replayed: false, endedRollback: false };

async function run(line: string, response: object = removed, sent: LabCommand[] = []): Promise<string> {
  const toys = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  let output = '';
  addToyCorrections(toys, {
    command: (parent, nameAndArguments) => parent.command(nameAndArguments),
    send: async (_, command) => {
      sent.push(parseLabCommand(JSON.parse(JSON.stringify(command))));
      if (response instanceof Error) throw response;
      return response;
    },
    print: (_, result, text) => (output = text(result)),
  });
  await toys.parseAsync(line.split(' '), { from: 'user' });
  return output;
}

describe('the CLI commands lab toys set and lab toys remove', () => {
  it.each([
    ['set tux --quantity 0', { action: 'set', name: 'tux', quantity: 0, key: expect.any(String) }],
    ['set tux --price 19.9 --key k', { action: 'set', name: 'tux', priceCents: 1990, key: 'k' }],
    ['set tux --add -2 --key k', { action: 'set', name: 'tux', add: -2, key: 'k' }],
    ['remove --key k -- -cafe\u0301', { action: 'remove', name: '-café', key: 'k' }],
  ])('send the matching request to change or remove a toy, given the arguments %s', async (line, correction) => {
    const sent: LabCommand[] = [];

    await run(line, removed, sent);

    expect(sent).toEqual([{ kind: 'correct-toy', correction }]);
  });

  it.each([
    ['set tux', /--quantity, --price or both/],
    ['set tux --quantity 1.5', /whole number/],
    ['set tux --quantity 1000000000', /whole number/],
    ['set tux --add 1 --quantity 1', /not both/],
    ['set tux --add 0', /not 0/],
    ['set tux --add -1000000000', /whole number/],
    ['set tux --price 1,50', /decimal point/],
    ['set tux --price 1.999', /decimal point/],
    ['remove ..', /name of a toy/],
  ])('reject the invalid arguments %s', async (line, message) => {
    await expect(run(line)).rejects.toThrow(message);
  });

  it('print the old and new stock, and warn that a stock of 0 will be refilled', async () => {
    const output = await run('set tux --quantity 0', { ...removed, after: { ...before, quantity: 0 } });

    expect(output.split('\n')).toEqual([
      'tux: stock 7 → 0, price 25.99 (unchanged).',
      expect.stringContaining('will be refilled'),
    ]);
  });

  it('print the idempotency key for a retry when the lab process exits during the command', async () => {
    const interrupted = new LabError('no-store', 'The lab does not answer.', { definite: false });

    await expect(run('remove tux', interrupted)).rejects.toThrow(/not known.*--key [\w-]{36} /);
  });

  it('print the idempotency key for a retry when the user interrupts the command', async () => {
    const neverResponds = new Promise(() => undefined);
    const running = run('set tux --quantity 40', neverResponds);
    await Promise.resolve();

    process.emit('SIGINT');

    await expect(running).rejects.toThrow(/not known.*interrupted.*--key [\w-]{36} /);
  });
});
