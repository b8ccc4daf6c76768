import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { once } from 'node:events';
import { cpSync, renameSync, rmSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { LabError } from '../lab-error.js';
import { shellWord } from '../hints/shell-word.js';
import { processStart } from '../supervision/process-start.js';
import { isLabAlive, sendCommand } from './control-client.js';
import { ControlServer, type CommandHandler } from './control-server.js';
import { folderIdentity } from './folder-identity.js';
import { parseLabCommand } from './lab-command.js';
import { claimLabFile, discardLabFile, labFilePath, readLabFile, type LabFile } from './lab-file.js';

let dataDir: string;
const open: ControlServer[] = [];

beforeEach(() => void (dataDir = temporaryFolder()));

afterEach(() => Promise.all(open.splice(0).map((server) => server.close())));

async function runLab(handler: CommandHandler, pageOrigins: readonly string[] = []): Promise<LabFile> {
  const server = new ControlServer(handler, { pageOrigins });
  open.push(server);
  const file = {
    pid: process.pid,
    controlUrl: await server.listen(),
    token: server.token,
    storeUrl: 'http://127.0.0.1:8080',
    startedAt: 'now',
  };
  claimLabFile(dataDir, file);
  return file;
}

const respondWithStatus: CommandHandler = () => Promise.resolve({ leader: null, services: [] });
const goneLab: LabFile = {
  pid: 1,
  controlUrl: 'http://127.0.0.1:1',
  token: 'old',
  storeUrl: 'http://127.0.0.1:8080',
  startedAt: 'then',
};

describe('the HTTP control endpoint of the lab (the local process supervisor)', () => {
  it('delivers a command to the lab and returns its response', async () => {
    await runLab((command) => Promise.resolve({ got: command }));

    const response = await sendCommand(dataDir, { kind: 'kill', name: 'order-1', signal: 'SIGTERM' });

    expect(response).toEqual({ got: { kind: 'kill', name: 'order-1', signal: 'SIGTERM' } });
  });

  it('passes an error from the command handler to the client unchanged', async () => {
    await runLab(() => Promise.reject(new LabError('already-dead', 'order-1 is already dead.')));

    await expect(sendCommand(dataDir, { kind: 'start', name: 'order-1' })).rejects.toMatchObject({
      code: 'already-dead',
      message: 'order-1 is already dead.',
    });
  });

  it('does not execute a command without the correct bearer token', async () => {
    const calls: unknown[] = [];
    const { controlUrl } = await runLab((command) => Promise.resolve(calls.push(command)));

    const responses = await Promise.all(
      ['', 'Bearer wrong'].map((authorization) =>
        fetch(`${controlUrl}/commands`, { method: 'POST', headers: { authorization }, body: '{"kind":"down"}' }),
      ),
    );

    expect(responses.map(({ status }) => status)).toEqual([401, 401]);
    expect(responses[0]?.headers.get('www-authenticate')).toBe('Bearer realm="lab"');
    expect(calls).toEqual([]);
  });

  it('closes without waiting for a connection that never sent a request', async () => {
    const { controlUrl } = await runLab(respondWithStatus);
    const idle = connect(Number(new URL(controlUrl).port), '127.0.0.1');
    await once(idle, 'connect');
    // A response on a second connection proves that the server has accepted the earlier, idle connection.
    await sendCommand(dataDir, { kind: 'status' });

    await open.splice(0)[0]?.close();

    idle.destroy();
  });

  it('completes the commands in progress before it closes', async () => {
    let finish: (response: unknown) => void = () => undefined;
    const { promise: started, resolve: begin } = Promise.withResolvers<void>();
    await runLab(() => {
      begin();
      return new Promise((resolve) => (finish = resolve));
    });
    const response = sendCommand(dataDir, { kind: 'status' });
    await started;

    const closed = open.splice(0)[0]?.close();
    finish({ leader: 'order-2' });

    expect(await response).toEqual({ leader: 'order-2' });
    await closed;
  });

  it("accepts commands and CORS preflight requests from the store's own pages", async () => {
    const origin = 'http://127.0.0.1:8080';
    const { controlUrl, token } = await runLab((command) => Promise.resolve({ got: command }), [origin]);

    const preflight = await fetch(`${controlUrl}/commands`, { method: 'OPTIONS', headers: { origin } });
    const response = await fetch(`${controlUrl}/commands`, {
      method: 'POST',
      headers: { origin, authorization: `Bearer ${token}` },
      body: '{"kind":"pause","name":"order-1"}',
    });

    expect(preflight.status).toBe(204);
    for (const { headers } of [preflight, response]) expect(headers.get('access-control-allow-origin')).toBe(origin);
    expect(preflight.headers.get('access-control-allow-headers')).toContain('authorization');
    expect(await response.json()).toEqual({ got: { kind: 'pause', name: 'order-1' } });
  });

  it('rejects commands from other origins, even with the token', async () => {
    const calls: unknown[] = [];
    const { controlUrl, token } = await runLab(
      (command) => Promise.resolve(calls.push(command)),
      ['http://127.0.0.1:8080'],
    );

    for (const origin of ['http://127.0.0.1:8081', 'http://127.0.0.1:8080.evil.example', 'null'])
      for (const method of ['OPTIONS', 'POST']) {
        const response = await fetch(`${controlUrl}/commands`, {
          method,
          headers: { origin, authorization: `Bearer ${token}` },
          ...(method === 'POST' && { body: '{"kind":"down"}' }),
        });
        expect(response.status).toBe(403);
        expect(response.headers.get('access-control-allow-origin')).toBeNull();
      }
    expect(calls).toEqual([]);
  });

  it("requires the access token even when a request comes from the origin of the shop's own web pages", async () => {
    const { controlUrl } = await runLab(respondWithStatus, ['http://127.0.0.1:8080']);

    const response = await fetch(`${controlUrl}/commands`, {
      method: 'POST',
      headers: { origin: 'http://127.0.0.1:8080' },
      body: '{"kind":"down"}',
    });

    expect(response.status).toBe(401);
  });

  it.each(['no json', '[]', '{"kind":"explode"}', '{"kind":"kill","name":"","signal":"KILL"}'])(
    'rejects the invalid request body %s',
    async (body) => {
      const { controlUrl, token } = await runLab(respondWithStatus);

      const response = await fetch(`${controlUrl}/commands`, {
        method: 'POST',
        headers: { authorization: `Bearer ${token}` },
        body,
      });

      expect(response.status).toBe(409);
    },
  );

  it("makes the client report that no store is running when the data folder has no lab.json with the endpoint's address", async () => {
    await expect(sendCommand(dataDir, { kind: 'status' })).rejects.toMatchObject({
      code: 'no-store',
      message: expect.stringContaining(`npm start -- --data-dir ${shellWord(dataDir)}`),
    });
  });

  it('makes the client report that no store is running when the supervisor that wrote lab.json has exited', async () => {
    claimLabFile(dataDir, goneLab);

    await expect(sendCommand(dataDir, { kind: 'status' })).rejects.toMatchObject({
      code: 'no-store',
      message: expect.stringContaining('pid 1'),
    });
  });
});

describe('isLabAlive, which checks whether a recorded supervisor process (lab) is still running', () => {
  it('is true for a lab that responds', async () => {
    expect(await isLabAlive(await runLab(respondWithStatus))).toBe(true);
  });

  it('is true for a lab that responds with an error', async () => {
    expect(await isLabAlive(await runLab(() => Promise.reject(new Error('busy'))))).toBe(true);
  });

  it('is false when another process has reused the pid, even if the port responds', async () => {
    const lab = await runLab(respondWithStatus);

    expect(await isLabAlive({ ...lab, processStart: processStart(process.pid) })).toBe(true);
    expect(await isLabAlive({ ...lab, processStart: 'another start' })).toBe(false);
  });

  it('is false when nothing listens on the port', async () => {
    expect(await isLabAlive(goneLab)).toBe(false);
  });

  it('is false when another lab has reused the port', async () => {
    const other = await runLab(respondWithStatus);

    expect(await isLabAlive({ ...other, token: 'of the lab before' })).toBe(false);
  });
});

describe("the lab file, which records a running supervisor's address and token in the data folder", () => {
  it('is readable by its owner only [needs POSIX file modes]', () => {
    claimLabFile(dataDir, goneLab);

    expect(statSync(labFilePath(dataDir)).mode & 0o777).toBe(0o600);
    expect(readLabFile(dataDir)).toEqual(goneLab);
  });

  it('is ignored in a copy of the data folder, so that commands meant for the copy do not reach the supervisor of the original', async () => {
    const lab = await runLab(respondWithStatus);
    discardLabFile(dataDir, lab);
    claimLabFile(dataDir, { ...lab, folder: folderIdentity(dataDir) });
    const original = `${dataDir}-moved`;
    renameSync(dataDir, original);
    try {
      cpSync(original, dataDir, { recursive: true });

      await expect(sendCommand(original, { kind: 'mend' })).resolves.toBeDefined();
      await expect(sendCommand(dataDir, { kind: 'mend' })).rejects.toMatchObject({
        code: 'no-store',
        message: expect.stringMatching(/is a copy of the folder of the store at .*, which was not affected/),
      });
    } finally {
      rmSync(original, { recursive: true });
    }
  });

  it('has been removed by the time the down command resolves', async () => {
    const lab = await runLab(() => {
      setTimeout(() => discardLabFile(dataDir, lab), 20);
      return Promise.resolve({ pid: lab.pid });
    });

    await sendCommand(dataDir, { kind: 'down' });

    expect(readLabFile(dataDir)).toBeUndefined();
  });

  it('can be created only by the first of two supervisors', () => {
    expect(claimLabFile(dataDir, goneLab)).toBe(true);
    expect(claimLabFile(dataDir, { ...goneLab, token: 'second' })).toBe(false);
    expect(readLabFile(dataDir)?.token).toBe('old');
  });

  it('is removed for a supervisor that has exited, but not if a new supervisor has replaced the file', () => {
    claimLabFile(dataDir, { ...goneLab, token: 'new' });

    discardLabFile(dataDir, goneLab);
    expect(readLabFile(dataDir)?.token).toBe('new');

    discardLabFile(dataDir, { ...goneLab, token: 'new' });
    expect(readLabFile(dataDir)).toBeUndefined();
  });
});

describe('parseLabCommand', () => {
  it('parses a request for the Raft message trace', () => {
    expect(parseLabCommand({ kind: 'message-trace', sinceMs: 5 })).toEqual({ kind: 'message-trace', sinceMs: 5 });
  });

  it('accepts a command that has all required fields', () => {
    const acknowledged = [{ number: 1, name: 'tux', quantity: 2, note: 'n', cost: 51.98, source: 'c.csv', key: 'k' }];

    expect(parseLabCommand({ kind: 'verify', restWaitMs: 500, acknowledged })).toEqual({
      kind: 'verify',
      restWaitMs: 500,
      acknowledged,
    });
  });

  it('distinguishes healing the partition between two processes from healing all partitions', () => {
    expect(parseLabCommand({ kind: 'heal' })).toEqual({ kind: 'heal' });
    expect(parseLabCommand({ kind: 'heal', pair: { a: 'order-1', b: 'order-2' } })).toEqual({
      kind: 'heal',
      pair: { a: 'order-1', b: 'order-2' },
    });
  });

  it.each([
    null,
    { kind: 'verify', restWaitMs: -1, acknowledged: [] },
    { kind: 'verify', restWaitMs: 1, acknowledged: 'all' },
    { kind: 'verify', restWaitMs: 1, acknowledged: [{ number: '1' }] },
    { kind: 'pause' },
    { kind: 'explain', product: '' },
    { kind: 'cut', a: 'order-1', b: 'order-2', oneWay: 'yes', refuse: false },
    { kind: 'cut', a: 'order-1', oneWay: true, refuse: false },
    { kind: 'heal', pair: { a: 'order-1' } },
    { kind: 'heal', pair: null },
    { kind: 'kill', name: 'order-1', signal: 'STOP' },
  ])('rejects the malformed command %j', (command) => {
    expect(() => parseLabCommand(command)).toThrow(expect.objectContaining({ code: 'invalid-command' }));
  });
});
