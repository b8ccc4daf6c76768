import { expect } from '@jest/globals';
import { singleMemberSettings, untilTrue } from './counting.js';
import { startProgram } from './run.js';

interface Row {
  readonly outcome: string;
  readonly attempt: number;
  readonly instance: string;
}

const traceId = '1234'.repeat(8);

/** Runs the `recorded-jobs` fixture as a group of three, and kills the leader while a job is running. */
export async function expectJobsToOutliveAKill(application: string): Promise<void> {
  const places = [await singleMemberSettings(), await singleMemberSettings(), await singleMemberSettings()];
  const LEADER_MEMBERS = places.map(({ url }, index) => `${index}=${url}`).join();
  const group = { LEADER_MEMBERS, LEADER_SECRET: 'a-secret-for-tests-of-32-characters' };
  const members = places.map(({ url, settings }, index) => ({
    url,
    program: startProgram(application, process.execPath, ['dist/recorded-jobs.js'], {
      ...settings,
      ...group,
      LEADER_NODE_ID: `${index}`,
    }),
  }));
  const historyOf = async (name: string): Promise<Row[]> =>
    (await fetch(`${members[0]?.url}/jobs/history?name=${name}`)).json() as Promise<Row[]>;
  try {
    const request = { method: 'POST', headers: { traceparent: `00-${traceId}-${'56'.repeat(8)}-01` } };
    for (const name of ['flaky', 'long'])
      for (const { url } of members)
        await untilTrue(async () => (await fetch(`${url}/jobs/run?name=${name}&key=once`, request)).ok);
    await untilTrue(async () => (await historyOf('long')).some(({ attempt }) => attempt > 0));
    const [begun] = await historyOf('long');
    const programs = members.map(({ program }) => program);

    await members.splice(Number(begun?.instance), 1)[0]?.program.end('SIGKILL');

    for (const [name, attemptsMin] of [
      ['flaky', 3],
      ['long', 2],
    ] as const) {
      await untilTrue(async () => (await historyOf(name))[0]?.outcome === 'done');
      const [row, ...further] = await historyOf(name);
      expect(further).toEqual([]);
      expect(row?.attempt).toBeGreaterThanOrEqual(attemptsMin);
      await programs[Number(row?.instance)]?.printed(`job ${name} in ${traceId}`);
    }
    expect(await (await fetch(`${members[0]?.url}/jobs`)).text()).toContain('Run now: flaky');
  } finally {
    await Promise.all(members.map(({ program }) => program.end('SIGKILL')));
  }
}
