import { describe, expect, it } from '@jest/globals';
import { faultKinds, killPoints, type Fault } from '@toystore/contracts';
import { MemoryTransport, type PeerAnswer } from '@toystore/contracts/testing';
import { labProgram, type ProgramPorts } from '../cli/program.js';
import { ServicePeers } from '../observation/service-peers.js';
import type { ProcessState } from '../supervision/process-state.js';
import type { SupervisedService } from '../supervision/supervisor.js';
import { storeTopology } from '../topology/store-topology.js';
import { parseFaultCommand, sendFaultCommand, type FaultCommand } from './process-faults.js';

const report = {
  armed: [],
  passages: [{ point: 'before-send', count: 2 }],
  blocks: 0,
  refusedWrites: 0,
  failedSyncs: 0,
  delayedSyncs: 0,
  unsyncedBytes: 0,
};
const specs = storeTopology({ basePort: 8080, dataDir: '/tmp', repoRoot: '/tmp' });

async function inject(
  faultRequest: FaultCommand,
  {
    name = 'order-2',
    state = 'running',
    answer: response = { kind: 'answer', status: 200, json: report },
  }: { name?: string; state?: ProcessState; answer?: PeerAnswer } = {},
) {
  const spec = specs.find((each) => each.name === name);
  if (spec === undefined) throw new TypeError(name);
  const transport = new MemoryTransport(() => response, name);
  const supervised: SupervisedService = { name, pid: 4711, state, spec };
  const pending = sendFaultCommand(supervised, new ServicePeers(specs, () => transport).peer(name), faultRequest);
  const settled = await pending.catch((error: unknown) => error);
  return {
    settled,
    calls: transport.calls.map(({ method, path, body }) => `${method} ${path} ${body.toString()}`.trim()),
  };
}

describe('a fault injection request', () => {
  it.each<[FaultCommand, string]>([
    [{ kind: 'show' }, 'GET /faults'],
    [{ kind: 'clear' }, 'DELETE /faults'],
    [{ kind: 'kill', at: 'before-reply', hit: 2 }, 'POST /faults {"kind":"kill","at":"before-reply","hit":2}'],
  ])(
    "is forwarded to the target process, and returns that process's report and name: %j",
    async (faultRequest, call) => {
      const { settled, calls } = await inject(faultRequest);

      expect(calls).toEqual([call]);
      expect(settled).toEqual({ name: 'order-2', pid: 4711, faults: report });
    },
  );

  it.each<[string, Parameters<typeof inject>[1], string, RegExp]>([
    ['a frontend', { name: 'frontend' }, 'invalid-command', /frontend stores no data/],
    ['a dead process', { state: 'dead' }, 'already-dead', /lab -- start order-2/],
    ['a paused process', { state: 'paused' }, 'already-paused', /lab -- resume order-2/],
    [
      'a process without fault injection',
      { answer: { kind: 'answer', status: 404, json: {} } },
      'not-available',
      /npm start -- --faults/,
    ],
    [
      'a process that responds with 400',
      {
        answer: {
          kind: 'answer',
          status: 400,
          headers: { 'content-type': 'application/problem+json' },
          json: { detail: 'It has no points.' },
        },
      },
      'invalid-command',
      /It has no points\./,
    ],
    ['a process that does not respond', { answer: { kind: 'stay_silent' } }, 'no-answer', /order-2 did not respond/],
  ])('is rejected if the target is %s', async (_whom, how, code, message) => {
    const { settled } = await inject({ kind: 'sync-error' }, how);

    expect(settled).toMatchObject({ name: 'LabError', code, message: expect.stringMatching(message) });
  });
});

describe('parseFaultCommand', () => {
  it.each<[Record<string, unknown>, FaultCommand]>([
    [{ kind: 'show' }, { kind: 'show' }],
    [{ kind: 'kill', at: 'after-reply' }, { kind: 'kill', at: 'after-reply', hit: 1 } satisfies Fault],
    [{ kind: 'disk-full', bytes: 10 }, { kind: 'disk-full', bytes: 10 } satisfies Fault],
  ])('accepts a valid fault command and fills in any defaults: %j', (order, faultRequest) => {
    expect(parseFaultCommand(order)).toEqual(faultRequest);
  });

  it.each<[Record<string, unknown>, RegExp]>([
    [{ kind: 'explode' }, /kind must be one of.*disk-full/],
    [{ kind: 'kill' }, /requires at, the kill point/],
    [{ kind: 'kill', at: 'before-dinner' }, /at must be one of/],
    [{ kind: 'block', ms: 0 }, /ms must be/],
  ])('rejects a command with an unknown kind or a missing or invalid field, and gives the reason: %j', (order, why) => {
    expect(() => parseFaultCommand(order)).toThrow(
      expect.objectContaining({ code: 'invalid-command', message: expect.stringMatching(why) }),
    );
  });
});

describe('the CLI command lab fault', () => {
  const idlePorts: ProgramPorts = {
    send: () => Promise.resolve({}),
    sendToMembers: () => Promise.resolve({}),
    up: () => Promise.resolve(),
    demo: () => Promise.resolve(0),
    exportOffline: () => Promise.reject(new Error('Nothing is exported here.')),
    importStore: () => Promise.reject(new Error('Nothing is imported here.')),
    stdout: () => undefined,
    stderr: () => undefined,
    exitCode: () => undefined,
  };

  async function run(...args: string[]) {
    const sent: unknown[] = [];
    const out: string[] = [];
    const program = labProgram({
      ...idlePorts,
      send: (_dataDir, command) => {
        sent.push(JSON.parse(JSON.stringify(command)));
        return Promise.resolve({
          name: 'order-3',
          pid: 4711,
          faults: { ...report, armed: [{ kind: 'slow-sync', ms: 50 }], delayedSyncs: 3 },
        });
      },
      stdout: (text) => out.push(text),
    });
    await program.parseAsync(['node', 'lab', 'fault', ...args]);
    return { sent, out };
  }

  it('sends only the options that were given', async () => {
    const { sent, out } = await run('leader', 'kill', '--at', 'before-send', '--hit', '2', '--json');

    expect(sent).toEqual([{ kind: 'fault', name: 'leader', order: { kind: 'kill', at: 'before-send', hit: 2 } }]);
    expect(JSON.parse(out.join())).toMatchObject({ name: 'order-3', pid: 4711, faults: { delayedSyncs: 3 } });
  });

  it('prints the pending faults of a process, their effects so far and the command that clears them', async () => {
    const { sent, out } = await run('leader');

    expect(sent).toEqual([{ kind: 'fault', name: 'leader', order: { kind: 'show' } }]);
    expect(out.join()).toMatch(/armed:\n {2}slow-sync 50\n.*2 × before-send, 3 syncs delayed\n.*fault order-3 clear/);
  });

  it('lists every fault kind and crash point in its help', () => {
    let help = '';
    const program = labProgram(idlePorts);
    const command = program.commands.find((each) => each.name() === 'fault');
    command?.configureOutput({ writeOut: (text) => (help += text) });
    command?.outputHelp();

    for (const word of [...faultKinds, ...killPoints]) expect(help).toContain(word);
  });
});
