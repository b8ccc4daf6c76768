import { describe, expect, it, jest } from '@jest/globals';
import { hasPostgres, until } from '@toystore/harness';
import { afterTest } from '../../../test/after-test.js';
import { clientOf, newDatabase, nextWeek, start, withServer } from '../../../test/jobs/postgres-jobs.js';
import { LeaderGroups } from '../../nest/hosting/leader-groups.js';
import { GroupJobs } from '../group-jobs.js';
import { RequestLog } from '../requests/request-log.js';

jest.setTimeout(180_000);

(hasPostgres ? describe : describe.skip)('history, while the log on PostgreSQL cannot be read,', () => {
  withServer();

  async function startLocked() {
    const url = await newDatabase();
    const [{ app, jobs, settled }, transaction] = [await start(url), await clientOf(url)];
    await settled();
    await until(
      'the leader takes the inbox',
      () => app.get(LeaderGroups).find()?.jobs['ledger'].coverage?.takesInbox === true,
    );

    await transaction.query('BEGIN');
    await jobs.schedule('mail', { id: 'ada', at: nextWeek, transaction });
    const locker = await clientOf(url, 'BEGIN', 'LOCK quorumkit.quorumkit_log');
    await transaction.query('COMMIT');
    const waits = jest.spyOn(GroupJobs.prototype, 'settle');
    afterTest(() => waits.mockRestore());
    return { jobs, locker, waits };
  }

  it('keeps waiting for a schedule that is stored but not applied', async () => {
    const { jobs, locker } = await startLocked();
    const { settle } = RequestLog.prototype;
    // However slow the machine is, the second wait ends only after the leader has applied the schedule.
    const inboxWaits = jest.spyOn(RequestLog.prototype, 'settle').mockImplementationOnce(settle);
    afterTest(() => inboxWaits.mockRestore());
    inboxWaits.mockImplementationOnce(async () => {
      await locker.query('COMMIT');
      await until('the schedule', async () => (await jobs.list({ search: 'ada' })).some(({ id }) => id === 'ada'));
      return true;
    });

    expect(await jobs.history('mail', { id: 'ada' })).toEqual([]);
  });

  it('waits only once for a schedule that it knows', async () => {
    const { jobs, waits } = await startLocked();

    expect(await jobs.history('mail', { id: 'last' })).toHaveLength(1);
    expect(waits).toHaveBeenCalledTimes(1);
  });
});
