import { beforeEach, describe, expect, it } from '@jest/globals';
import type { PortDecorators } from '../../group/options/group-options.js';
import { FaultyFileOps } from '../../log-store/testing/faulty-file-ops.js';
import { HostedGroup } from './hosted-group.js';
import { afterTest, temporaryFolder } from '../../../test/after-test.js';

let folder: string;

beforeEach(async () => {
  folder = await temporaryFolder('decorators-');
});

async function start(decorate: PortDecorators): Promise<HostedGroup> {
  const member = { id: 'a', url: 'http://127.0.0.1:1', priority: 1 };
  const group = new HostedGroup({ name: 'g', nodeId: 'a', members: [member], dataDir: folder, auth: 'none', decorate });
  afterTest(() => group.stop());
  const stateMachine = { apply: () => null, snapshot: () => null, restore: () => undefined };
  await group.start({
    stateMachine,
    hooks: { elected: () => Promise.resolve(), deposed: () => Promise.resolve() },
    observer: {},
    onFatal: (error) => {
      throw error;
    },
  });
  return group;
}

describe('wrappers around the file system, the log store and the transport (PortDecorators)', () => {
  it('are used by the group in place of the unwrapped implementations', async () => {
    let disk: FaultyFileOps | undefined;
    const used: string[] = [];
    const decorate: PortDecorators = {
      files: (real) => (disk = new FaultyFileOps(real)),
      store: (real) => ({
        open: () => real.open(),
        identify: () => real.identify(),
        append: (batch) => {
          used.push('append');
          return real.append(batch);
        },
        close: () => real.close(),
      }),
      transport: (real) => ({
        open: (receiver) => {
          used.push('open');
          real.open(receiver);
        },
        send: (envelope) => real.send(envelope),
        close: () => real.close(),
      }),
    };

    const started = await start(decorate);
    await started.stop();

    expect(disk?.count('syncData')).toBeGreaterThan(0);
    expect(used).toEqual(expect.arrayContaining(['open', 'append']));
  });
});
