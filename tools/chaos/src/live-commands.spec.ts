import { describe, expect, it } from '@jest/globals';
import { Command } from 'commander';
import { coherenceMutants } from './coherence/coherence-mutants.js';
import { defineChaos } from './live-commands.js';

async function parse(...args: string[]): Promise<unknown[]> {
  const requested: unknown[] = [];
  const program = defineChaos(new Command('chaos'), {
    shopping: (options) => Promise.resolve(void requested.push({ what: 'shopping', ...options })),
    coherence: (options) => Promise.resolve(void requested.push({ what: 'coherence', ...options })),
  });
  for (const command of [program, ...program.commands]) {
    command.exitOverride().configureOutput({ writeErr: () => undefined });
  }
  await program.parseAsync(['node', 'chaos', ...args]);
  return requested;
}

describe('chaos command line', () => {
  it('defaults to simulated shoppers against a deployment with one frontend', async () => {
    expect(await parse()).toEqual([
      {
        what: 'shopping',
        seconds: 75,
        shoppers: 16,
        frontends: 1,
        catalogs: 1,
        engine: 'raft',
        runs: 1,
        seed: 1,
        victims: ['leader', 'follower', 'catalog', 'all-orders'],
        gapMs: 2500,
        pausePercent: 0,
        cutPercent: 0,
        sufferPercent: 0,
      },
    ]);
  });

  it('parses the mix of faults', async () => {
    const args = '--frontends 3 --victims frontend,leader --pause-percent 30 --cut-percent 40'.split(' ');

    expect(await parse(...args)).toMatchObject([
      { frontends: 3, victims: ['frontend', 'leader'], pausePercent: 30, cutPercent: 40 },
    ]);
  });

  it('accepts the external log server (etcd) as a fault target in --victims', async () => {
    expect(await parse('--engine', 'etcd', '--victims', 'leader,server')).toMatchObject([
      { engine: 'etcd', victims: ['leader', 'server'] },
    ]);
  });

  it('defaults the coherence command to checking a million reads across three frontends', async () => {
    expect(await parse('coherence', '--seed', '7', '--json')).toMatchObject([
      { what: 'coherence', reads: 1_000_000, frontends: 3, readers: 12, seed: 7, json: true },
    ]);
  });

  it('accepts the name of a bug to inject in --without, and lists those bugs in its help', async () => {
    expect(await parse('coherence', '--without', 'restock-delete')).toMatchObject([{ without: 'restock-delete' }]);

    let help = '';
    const run = () => Promise.resolve();
    const [coherence] = defineChaos(new Command('chaos'), { shopping: run, coherence: run }).commands;
    coherence?.configureOutput({ writeOut: (text) => (help += text) }).outputHelp();
    for (const { name, description } of coherenceMutants)
      expect(help).toMatch(new RegExp(`\\n  ${name} +${description}\\n`));
  });

  it('rejects an unknown bug name in --without, and lists the valid names', async () => {
    await expect(parse('coherence', '--without', 'leash')).rejects.toThrow(/apply-delete.*Did you mean 'lease'/s);
  });

  it.each([
    ['--victims', 'everybody'],
    ['--frontends', '6'],
    ['--engine', 'mysql'],
    ['--victims', 'leader,server'],
    ['--pause-percent', '70', '--cut-percent', '40'],
    ['--pause-percent', '60', '--suffer-percent', '60'],
    ['--seconds', 'ten'],
    ['coherence', '--readers', '0'],
    ['coherence', '--victims', 'leader'],
  ])('rejects the invalid arguments %j', async (...args) => {
    await expect(parse(...args)).rejects.toMatchObject({ name: 'CommanderError' });
  });
});
