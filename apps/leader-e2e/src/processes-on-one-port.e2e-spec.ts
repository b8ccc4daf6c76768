import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { request } from 'undici/index.js';
import { freePort } from '@quorumkit/leader/testing';
import { hasEtcd, polling, startEtcd, type TestServer } from '@toystore/harness';
import { bundleTestProgram } from '@toystore/packing/test-program';

const main = await bundleTestProgram(new URL('../dist/programs/cluster-process.js', import.meta.url));
const waitMs = 120_000;

let folder: string;
let program: ChildProcess | undefined;
let allEnded: Promise<unknown> | undefined;
let server: TestServer | undefined;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'processes-on-one-port-'));
});

afterEach(async () => {
  program?.stdin?.end();
  await allEnded;
  await server?.dispose();
  server = undefined;
  await rm(folder, { recursive: true });
});

/** Starts a cluster of three workers. Resolves to their URL and a function that returns their output. */
async function startCluster(
  log: string,
  settings: NodeJS.ProcessEnv = {},
): Promise<{ url: string; printed(): string }> {
  const port = String(await freePort());
  const url = `http://127.0.0.1:${port}`;
  const { NODE_OPTIONS: _, ...env } = process.env;
  const child = spawn(process.execPath, ['--no-warnings', main, log, port, '3'], {
    env: {
      ...env,
      LEADER_URL: url,
      LEADER_DATA_DIR: folder,
      LEADER_MEMBERS: log === '' ? `a=${url}` : '',
      ...settings,
    },
  });
  program = child;
  // Wait for 'close', not 'exit'. The workers outlive the primary and may still write to the directory, and they keep
  // its output open until they end.
  allEnded = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (output += text.toString()));
  return { url, printed: () => output };
}

/** Sends each request over a new connection, so that another worker receives it. */
async function send(url: string): Promise<string> {
  try {
    const { statusCode, body } = await request(`${url}/work`, { method: 'POST', reset: true });
    return `${statusCode} ${await body.text()}`;
  } catch (error) {
    return String(error);
  }
}

const until = polling({ limitMs: waitMs * 0.8, everyMs: 50 });

(hasEtcd ? it : it.skip)(
  'the leader serves a request, whichever of the Node.js cluster workers that share a port receives it',
  async () => {
    server = await startEtcd();
    const { url } = await startCluster(server.url);
    let responses: string[] = [];

    await until(async () => {
      responses = [];
      for (let count = 0; count < 9; count++) responses.push(await send(url));
      return responses.every((response) => /^201/.test(response) && response === responses[0]);
    });

    expect(responses).toEqual(responses.map(() => expect.stringMatching(/^201 \d+$/)));
    expect(new Set(responses).size).toBe(1);
  },
  waitMs,
);

it(
  'a Node.js cluster worker prints setup advice if another worker already runs as the same Raft member',
  async () => {
    const { printed } = await startCluster('');

    await until(() => printed().includes('only one worker of a cluster'));

    expect(printed()).toMatch(
      /only one worker of a cluster .* can be a member, and another worker already is\. Run each member as/,
    );
  },
  waitMs,
);
