import { expect, it } from '@jest/globals';
import type { Provider, Type } from '@nestjs/common';
import { SchedulerRegistry } from '@nestjs/schedule';
import { until } from '@toystore/harness';
import { type Instance, onEachEngine } from '../../test/jobs/job-instances.js';
import { InvalidJobRequestError } from '../primitives/errors/leader-errors.js';
import { LeaderCron } from './nest/leader-cron.decorator.js';
import { LeaderInterval } from './nest/leader-interval.decorator.js';
import { LeaderJob } from './nest/leader-job.decorator.js';

class Ticks {
  runs = 0;

  @LeaderCron('* * * * * *', { name: 'tick' })
  tick(): void {
    this.runs++;
  }
}

class Polls {
  runs = 0;

  @LeaderInterval(20, { name: 'poll' })
  poll(): void {
    this.runs++;
  }
}

class Mail {
  @LeaderJob('mail')
  send(): void {}
}

function scheduled({ minute, timeZone, everyMs }: { minute: number; timeZone: string; everyMs: number }): Type {
  class Work {
    @LeaderCron(`${minute} 3 * * *`, { name: 'gather', timeZone: 'UTC' }) gather(): void {}
    @LeaderCron('0 4 * * *', { name: 'report', timeZone }) report(): void {}
    @LeaderInterval(everyMs, { name: 'sweep' }) sweep(): void {}
    @LeaderCron('0 5 * * *', { name: 'same' }) same(): void {}
  }
  return Work;
}

const cronOff: Provider = {
  provide: 'cronOff',
  inject: [SchedulerRegistry],
  useFactory: (registry: SchedulerRegistry) => ({ onApplicationBootstrap: () => registry.deleteCronJob('tick') }),
};

const linesOf = ({ lines }: Instance, pattern: RegExp): string[] => lines.filter((line) => pattern.test(line));
const serves = ({ election }: Instance): boolean => election.state().serving === true;
const nextWeek = new Date(Date.now() + 7 * 86_400_000);

async function leaderFirst(one: Instance, other: Instance): Promise<readonly [Instance, Instance]> {
  const leader = await until('a leader', () => [one, other].find(serves));
  return leader === one ? [one, other] : [other, one];
}

onEachEngine((startGroup, engine) => {
  it('leadership moves when the leader deletes a job from its SchedulerRegistry and another instance has it', async () => {
    const setup = { providers: [Polls] };
    const [leader, follower] = await leaderFirst(...(await startGroup([setup, setup])));
    await until('the job to run', () => leader.app.get(Polls).runs > 0);

    leader.registry.deleteInterval('poll');

    await until('the other instance to run the job', () => follower.app.get(Polls).runs > 0);
    expect(serves(leader)).toBe(false);
  });

  it("a follower warns of each job whose expression, time zone or interval differs from the leader's", async () => {
    const all = await startGroup([
      { providers: [scheduled({ minute: 7, timeZone: 'Asia/Tokyo', everyMs: 60_000 })] },
      { providers: [scheduled({ minute: 41, timeZone: 'Europe/Berlin', everyMs: 90_000 })] },
    ]);
    const warnings = (instance: Instance): string[] => linesOf(instance, /^warn: .*has the schedule/).sort();

    const follower = await until('the warnings', () => all.find((each) => warnings(each).length >= 3));

    expect(warnings(follower)).toEqual([
      expect.stringMatching(/"gather"(?=.*"7 3 \* \* \*")(?=.*"41 3 \* \* \*")/),
      expect.stringMatching(/"report"(?=.*Asia\/Tokyo)(?=.*Europe\/Berlin)/),
      expect.stringMatching(/"sweep"(?=.*every 60000 ms)(?=.*every 90000 ms)/),
    ]);
  });

  it('a pause, resume or removal is logged, whether it comes from code, the jobs page or another process', async () => {
    const [instance] = await startGroup([{ providers: [Mail] }]);
    const { jobs, url, group } = instance;
    await until('a leader', () => serves(instance));
    await jobs.schedule('mail', { id: 'ada', at: nextWeek });

    await jobs.pause('mail');
    await fetch(`${url}/jobs/resume?name=mail`, { method: 'POST' });
    await fetch(`${url}/leader/job-requests`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ group, timeoutMs: 30_000, kind: 'unschedule', job: 'mail', id: 'ada' }),
    });

    expect(linesOf(instance, /a request/)).toEqual([
      `log: [${group}] a request to pause job "mail" with hold was accepted`,
      `log: [${group}] a request to resume job "mail" was accepted`,
      `log: [${group}] a request from POST /leader/job-requests to remove job "mail" (schedule "ada") was accepted`,
    ]);
  });

  it('a pause that another process requests without hold drops one-off runs, as it does in earlier releases', async () => {
    const [instance] = await startGroup([{ providers: [Mail] }]);
    const { jobs, url, group } = instance;
    await until('a leader', () => serves(instance));
    await jobs.schedule('mail', { id: 'ada', at: nextWeek });

    await fetch(`${url}/leader/job-requests`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ group, timeoutMs: 30_000, kind: 'pause', job: 'mail' }),
    });
    await jobs.schedule('mail', { id: 'bob', at: new Date() });

    expect(await until('the row', async () => (await jobs.history('mail'))[0])).toMatchObject({ reason: 'paused' });
  });

  it('a follower rejects other data for a one-off run that has started, also without a leader', async () => {
    const [worker, api] = await startGroup([{ providers: [Mail] }, { providers: [Mail], lead: false }]);
    await until('a leader', () => serves(worker));
    const at = new Date();
    const schedule = (data: string): Promise<void> => api.jobs.schedule('mail', { id: 'ada', at, data });
    await schedule('old');
    await until('the run', async () => (await api.jobs.history('mail'))[0]?.outcome === 'done');

    await schedule('old');
    await expect(schedule('new')).rejects.toThrow(InvalidJobRequestError);
    await worker.stop();
    await expect(schedule('new')).rejects.toThrow(InvalidJobRequestError);
  });

  if (engine === 'embedded Raft') {
    it('the jobs page and its JSON say that the state is unconfirmed once the quorum is lost', async () => {
      const [worker, api] = await startGroup([{ providers: [Mail] }, { providers: [], lead: false }]);
      const read = async (path: string): Promise<string> => (await fetch(`${api.url}/jobs${path}`)).text();
      await until('a confirmed list', async () => /^(?!.*unconfirmed).*"mail"/.test(await read('/list')));

      await worker.stop();

      expect(await read('')).toMatch(/cannot confirm the state of group.*shows the state of [\d.]+ m?s ago/);
      expect(JSON.parse(await read('/list'))).toMatchObject([{ unconfirmedGroups: [{ ageMs: expect.any(Number) }] }]);
    });
    return;
  }

  it('the jobs page and the metrics of an instance that cannot lead count the requests that wait for a leader', async () => {
    const [worker, api] = await startGroup([{ providers: [Mail] }, { providers: [], lead: false }]);
    await until('the handler', async () => (await api.jobs.list()).length > 0);
    await api.jobs.schedule('mail', { id: 'applied', at: nextWeek });
    await until('the leader has applied it', async () => (await api.jobs.list()).length > 1);
    await worker.stop();

    await Promise.all(['ada', 'bob', 'eve'].map((id) => api.jobs.schedule('mail', { id, at: nextWeek })));

    // Each response omits the count if the server takes more than a second.
    const counted = (count: RegExp, read: () => Promise<string>): Promise<string> =>
      until(`a match of ${count}`, async () => count.exec(await read())?.input);
    const get = async (path: string): Promise<string> => (await fetch(`${api.url}${path}`)).text();
    const groups = await counted(/"waitingRequests":\d/, () => get('/jobs/groups'));
    const page = await counted(/^(?!.*could not be counted)/s, () => get('/jobs'));
    const metrics = await counted(/^leader_job_requests_waiting\{.*\} \d/m, () => api.metrics.metrics());

    expect(JSON.parse(groups)).toMatchObject([{ waitingRequests: 3 }]);
    expect(page).toContain('<b>3 stored requests</b> wait for a leader');
    expect(metrics).toMatch(/^leader_job_requests_waiting\{.*\} 3$/m);
  });

  // The next test waits for several fixed delays, and uses nothing that depends on the engine.
  if (engine !== 'PostgreSQL') return;

  it('a job that all instances have deleted is reported under a stable leader, and runs where it is added again', async () => {
    const [off, on] = await startGroup([{ providers: [Ticks, cronOff] }, { providers: [Ticks] }]);
    await until('the job to run', () => on.app.get(Ticks).runs > 0);
    const { term } = on.election.state();
    const cron = on.registry.getCronJob('tick');

    on.registry.deleteCronJob('tick');
    await until('the warning', () => linesOf(on, /^warn: .*do not run.*: tick\./).length > 0);
    const whileDeleted = await off.jobs.list();
    const { runs } = on.app.get(Ticks);
    on.registry.addCronJob('tick', cron);
    cron.start();

    await until('the job to run again', () => on.app.get(Ticks).runs > runs);
    expect(whileDeleted).toMatchObject([{ name: 'tick', isOnLeader: false }]);
    expect([on.election.state().term, off.app.get(Ticks).runs]).toEqual([term, 0]);
  });
});
