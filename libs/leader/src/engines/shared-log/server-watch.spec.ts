import { expect, it } from '@jest/globals';
import type { ServerFindings, SharedLog } from '../../log-store/shared-log.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { ServerWatch } from './server-watch.js';

it("ServerWatch warns once when the log's database server becomes liable to lose writes, and notices when it is safe again", async () => {
  const safe: ServerFindings = { risksLoss: false, warnings: [] };
  const risky: ServerFindings = { risksLoss: true, warnings: ['a standby'] };
  let findings: ServerFindings | undefined = safe;
  const inspect = (): Promise<ServerFindings> =>
    findings === undefined ? Promise.reject(new Error('unreachable')) : Promise.resolve(findings);
  const clock = new ManualClock();
  const warnings: string[] = [];
  const watch = new ServerWatch({ inspect } as SharedLog, clock, (warning) => warnings.push(warning));
  const risks: (boolean | undefined)[] = [];

  watch.start();
  for (findings of [safe, risky, undefined, risky, safe]) {
    await clock.advance(25_000);
    risks.push(watch.risksLoss);
  }
  watch.stop();

  expect(risks).toEqual([false, true, true, true, false]);
  expect(warnings).toEqual(['a standby']);
});
