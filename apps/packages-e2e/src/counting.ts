import { expect } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import { polling, type Until } from '@toystore/harness';
import { exampleIn } from './readme-programs.js';
import { startProgram } from './run.js';

type Command = readonly [program: string, ...args: string[]];

/** Returns the environment variables for a single-member group on a free port, and the member's URL. */
export async function singleMemberSettings(): Promise<{ url: string; settings: Readonly<Record<string, string>> }> {
  const port = String(await freePort());
  const url = `http://127.0.0.1:${port}`;
  return { url, settings: { PORT: port, LEADER_MEMBERS: `a=${url}`, LEADER_DATA_DIR: `data/${port}` } };
}

/** Runs the manual's counter example as one member, kills it, and checks that the count survives the restart. */
export async function expectCountSurvivesKill(application: string, [program, ...args]: Command): Promise<void> {
  const { url, settings } = await singleMemberSettings();
  const countWith = async (amount: number, signal: NodeJS.Signals): Promise<unknown> => {
    const running = startProgram(application, program, args, settings);
    try {
      await untilTrue(async () => (await fetch(`${url}/counter`)).ok);
      return await (await add(url, amount)).json();
    } finally {
      await running.end(signal);
    }
  };

  expect(await countWith(2, 'SIGKILL')).toMatchObject({ result: 2 });
  expect(await countWith(3, 'SIGTERM')).toMatchObject({ result: 5 });
}

/** Runs the manual's counter example as three members, which must reach each other and stop on SIGTERM. */
export async function expectThreeToCountTogether(application: string, [program, ...args]: Command): Promise<void> {
  const places = [await singleMemberSettings(), await singleMemberSettings(), await singleMemberSettings()];
  const LEADER_MEMBERS = places.map(({ url }, index) => `${index}=${url}`).join();
  const group = { LEADER_MEMBERS, LEADER_SECRET: 'a-secret-for-tests-of-32-characters' };
  const members = places.map(({ settings }, index) =>
    startProgram(application, program, args, { ...settings, ...group, LEADER_NODE_ID: `${index}` }),
  );
  let endings: readonly unknown[];
  try {
    for (const { url } of places) await untilTrue(async () => (await add(url, 1)).ok);
  } finally {
    endings = await Promise.all(members.map((member) => member.end('SIGTERM')));
  }
  expect(endings).toEqual(['SIGTERM', 'SIGTERM', 'SIGTERM']);
}

function add(url: string, amount: number): Promise<Response> {
  const headers = { 'content-type': 'application/json' };
  return fetch(`${url}/counter`, { method: 'POST', headers, body: JSON.stringify({ add: amount }) });
}

/** Also retries after an error, because a program that is starting refuses connections. */
export const untilTrue: Until = polling({ limitMs: 60_000, everyMs: 50, retriesErrors: true });

export function counterProgram(): string {
  return exampleIn('docs/leader/state.md', 'counter');
}
