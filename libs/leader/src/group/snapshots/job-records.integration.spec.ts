import { expect, it } from '@jest/globals';
import { until } from '@toystore/harness';
import { onEachEngine } from '../../../test/jobs/job-instances.js';
import { LeaderJob } from '../../jobs/nest/leader-job.decorator.js';

class Mailer {
  @LeaderJob('mail')
  send(): void {}
}

onEachEngine((startGroup) => {
  it('replaces job records with a snapshot long before the limits for commands are reached', async () => {
    const [{ jobs, metrics }] = await startGroup([{ providers: [Mailer] }]);
    const at = new Date(Date.now() + 86_400_000);

    // These 2 MB of records describe a state of 40 kB.
    for (let pass = 0; pass < 50; pass++) {
      const data = String(pass).padEnd(4000, '.');
      await Promise.all(Array.from({ length: 10 }, (_, n) => jobs.schedule('mail', { id: `user-${n}`, at, data })));
      await until('the records', async () => (await jobs.list()).filter((job) => job.data === data).length === 10);
    }

    await until('a snapshot', async () => /^leader_snapshot_seconds_count\S* [1-9]/m.test(await metrics.metrics()));
    expect((await jobs.list()).slice(1).map(({ data }) => data)).toEqual(Array(10).fill('49'.padEnd(4000, '.')));
  });
});
