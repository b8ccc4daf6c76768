import { mutantsIn } from '../../mutants/mutant.js';

const directory = 'leader/dist/directory';

/** Bugs that mistake a slow process for a dead one. */
export const slownessMutants = mutantsIn(
  'libs',
  { source: 'docs/store/runbook.md#a-member-is-slow', breaks: 'Slow Not Dead' },
  [
    {
      name: 'late call abandoned',
      description: 'A slow read is abandoned after half of its time, and so is each retry.',
      rule: 'A late call continues alongside its repetition.',
      likelySeed: 29,
      where: 'slow',
      edits: [[`${directory}/attempt.js`, 'if (assumesNoOtherEffect)', 'if (true)']],
    },
    {
      name: 'late status ignored',
      description: 'No leader is found behind a slow link.',
      rule: 'A status response counts even if it is late.',
      likelySeed: 2,
      where: 'slow',
      edits: [[`${directory}/member-probe.js`, 'send(waitsPerRequest * waitMs)', 'send(this.probeTimeoutMs)']],
    },
    {
      name: 'repeated call forgotten',
      description: 'An attempt reports that nothing was placed, while the attempt alongside it places the order.',
      rule: 'Once a call has been repeated, neither attempt can prove that it had no effect.',
      breaks: 'Nothing Placed',
      likelySeed: 642,
      edits: [[`${directory}/attempt.js`, 'isRepeated = true;', '']],
    },
    {
      name: 'orders need a lease',
      description: 'A leader whose round trips outlast its lease rejects every order.',
      rule: 'A leader accepts writes without a lease, because the log rejects those of a deposed leader.',
      likelySeed: 12,
      where: 'slow',
      edits: [['domain/dist/leader-role/has-leader-role.js', "role === 'leader' &&", 'false &&']],
    },
    {
      name: 'slow invalidation abandoned',
      description:
        'No DELETE to a slow cache is acknowledged, so each sale waits for a heartbeat or the end of a lease.',
      rule: 'The timeout of an invalidation follows the measured response time.',
      likelySeed: 2,
      where: 'slow',
      edits: [['cache/dist/calls/adaptive-timeout.js', 'return this.current;', 'return this.range.minMs;']],
    },
  ],
);
