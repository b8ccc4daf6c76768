import { expect, it } from '@jest/globals';
import { World } from './world.js';

function pausedProcess() {
  const world = new World(1);
  const process = world.addProcess('one');
  process.start();
  return { world, process, ran: [] as string[] };
}

it('resume() immediately fires the overdue timers of a paused simulated process, even if the process was paused twice', async () => {
  const { world, process, ran } = pausedProcess();
  process.pause(100);
  process.after(10, () => ran.push(`timer at ${world.now}`));
  await world.runUntil(50);
  process.pause(200);

  world.resume(process);
  await world.runUntil(60);

  expect(ran).toEqual(['timer at 50']);
});

it("a timer that became due while a simulated process was paused can still be cancelled by an earlier timer's callback", async () => {
  const { world, process, ran } = pausedProcess();
  process.pause(100);
  process.after(10, () => {
    ran.push('answer');
    cancel();
  });
  const cancel = process.after(20, () => ran.push('deadline'));

  await world.runUntil(200);

  expect(ran).toEqual(['answer']);
});
