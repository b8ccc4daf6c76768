import { describe, expect, it } from '@jest/globals';
import { campaigns } from '../campaigns.js';
import { chooseMutants } from '../mutants/choose.js';
import { inWorkspace } from '../workspace.js';
import { seedOrFile } from './choices.js';
import { programFor } from './program.js';

describe('the command line of the simulator', () => {
  const mutants = campaigns.flatMap((campaign) => campaign.mutants);

  it.each([
    ['an exact name, even if it is a substring of other names', 'keeps-dependents', ['keeps-dependents']],
    ['several names', 'quorum-of-half,no-pre-vote', ['quorum-of-half', 'no-pre-vote']],
    ['a substring of their names', 'watermark', ['no settled watermark', 'watermark passes open intents']],
    [
      'several names, one of which has a comma',
      'accepts responses from another epoch, with the second safeguard also removed,nested-write-invalidates-early',
      [
        'accepts responses from another epoch, with the second safeguard also removed',
        'nested-write-invalidates-early',
      ],
    ],
  ])('selects the bugs to inject by %s', (_, text, names) => {
    expect(chooseMutants(mutants, text).map(({ name }) => name)).toEqual(names);
  });

  it.each(['4711', import.meta.filename])('accepts a seed or a file path as the schedule to replay (%#)', (text) => {
    expect(seedOrFile(text)).toBe(text);
  });

  it.each([
    [['oders'], /no campaign or command 'oders'.* raft\n.*Did you mean 'orders'\?/s],
    [['list', 'cahce'], /Did you mean 'cache'\?/],
    [['mutants', 'evaluate'], /no campaign with planted bugs 'evaluate'/],
    [['mutants', '--only', 'quorum-of-half,no-prevote'], /old-term-commit.*Did you mean 'no-pre-vote'\?/s],
    [['mutants', '--only', 'session forgets keys'], /mutants orders --only 'session forgets keys'/],
    [['order-mutants', '--only', 'nobody'], /no planted bug 'nobody'.*\nNothing was run/s],
    [['raft', '--without', 'Old term commit'], /Did you mean 'old-term-commit'\?/],
    [['raft', '--seed', '4,711'], /whole number from 0 to \d+. Did you mean 4711\?/],
    [['raft', '--seed', ''], /whole number from 0 to \d+. Nothing/],
    [['replay', 'seed-12'], /Did you mean 12\?/],
    [['replay', '/no/such/file'], /neither a seed nor a file/],
    [['replay', inWorkspace('pakage.json')], /Did you mean '.*package.json'\?/],
  ])('rejects an unknown name or value, with a suggestion if there is one (%#)', async (args, message) => {
    const parsed = programFor(args).then((program) => {
      for (const command of program.commands) command.configureOutput({ writeErr: () => undefined });
      return program.parseAsync(args, { from: 'user' });
    });

    await expect(parsed).rejects.toThrow(message);
  });
});
