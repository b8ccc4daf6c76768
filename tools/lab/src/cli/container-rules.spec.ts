import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from '@jest/globals';
import type { ContainerKind } from '../installation/image.js';
import { LabError } from '../lab-error.js';
import { addContainerRules } from './container-rules.js';
import { containerSettings } from './environment-file.js';
import { printFailure, type StoreOptions } from './output.js';
import { labProgram } from './program.js';

/** Resolves to the folder and the settings that a command acts on, or to its exit code and message if it is rejected. */
async function run(kind: ContainerKind, line: string, env: NodeJS.ProcessEnv = {}) {
  let target: object | undefined;
  let store: StoreOptions = {};
  const reach = (reached: object) => {
    target = reached;
    return Promise.reject(new LabError('invalid-command', 'Check the file that --env names.'));
  };
  const reachFolder = ({ dataDir, environmentFile }: { dataDir: string; environmentFile?: unknown }) =>
    reach({ dataDir, settings: environmentFile });
  const program = labProgram({
    send: (dataDir) => reach({ dataDir }),
    sendToMembers: (settings) => reach({ settings }),
    up: reachFolder,
    importStore: reachFolder,
    exportOffline: reachFolder,
    demo: () => reach({}),
    onStore: (named) => (store = named),
    stdout: () => undefined,
    stderr: () => undefined,
    exitCode: () => undefined,
  });
  addContainerRules(program, { kind, env });
  const args = line.split(' ').map((word) => (word === 'LIST' ? fileURLToPath(import.meta.url) : word));
  const error = await program.parseAsync(args, { from: 'user' }).catch((cause: unknown) => cause);
  let message = '';
  const exitCode = printFailure(
    { json: false, stdout: () => undefined, stderr: (text) => (message = text) },
    error,
    store,
  );
  return { target, exitCode, message };
}

const targetOf = async (...args: Parameters<typeof run>) => (await run(...args)).target;
const rejection = (text: RegExp) => ({ target: undefined, exitCode: 2, message: expect.stringMatching(text) });

const [folder, file] = [resolve('/other'), resolve('/store.env')];
const onMembers = [
  'status',
  'verify',
  'export /a',
  'toys import LIST',
  'toys export -',
  'toys set Tux --add 1',
  'toys remove Tux',
];
const supervised = [
  'explain Tux',
  'kill leader',
  'start',
  'pause leader',
  'resume order-1',
  'cut leader replicas',
  'fault leader',
  'mend',
  'heal',
  'down',
  'export /a --down',
];

describe("the image's toystore command in a container that is not a service's", () => {
  it.each([...onMembers, ...supervised, 'up', 'export - --offline', 'import -', 'import - --replace'])(
    'acts on /data, or on the typed folder: %s',
    async (line) => {
      expect(await targetOf('store', line)).toEqual({ dataDir: '/data' });
      expect(await targetOf('store', `${line} --data-dir /other`)).toEqual({ dataDir: folder });
    },
  );

  it('keeps /data alongside a typed --env', async () => {
    expect(await targetOf('store', 'export - --offline --env /store.env')).toEqual({
      dataDir: '/data',
      settings: file,
    });
  });

  it('still needs a typed folder for an import with --env', async () => {
    expect(await run('store', 'import - --env /store.env')).toEqual(rejection(/add --data-dir/));
  });
});

describe.each(['service', 'catalog'] as const)("the image's toystore command in a %s container", (kind) => {
  it.each([
    'up',
    'up --data-dir /other',
    'demo',
    ...supervised.flatMap((line) => [line, `${line} --data-dir /other`, `${line} --env /store.env`]),
  ])('rejects a command that needs the supervisor: %s', async (line) => {
    expect(await run(kind, line)).toEqual(rejection(/needs the lab's supervisor.*Nothing was changed/));
  });

  it.each(onMembers)('calls the members of a typed --env: %s', async (line) => {
    expect(await targetOf(kind, `${line} --env /store.env`)).toEqual({ settings: file });
  });

  it.each([
    ['export - --offline', '/data', containerSettings],
    ['export - --offline --data-dir /other', folder, containerSettings],
    ['export - --offline --env /store.env', '/data', file],
    ['import - --dry-run', '/data', containerSettings],
    ['import - --data-dir /other', folder, containerSettings],
    ['import - --replace --data-dir /other', folder, containerSettings],
    ['import - --data-dir /other --env /store.env', folder, file],
  ])('replaces the folder and the settings independently: %s', async (line, dataDir, settings) => {
    expect(await targetOf(kind, line)).toEqual({ dataDir, settings });
  });

  it.each(['import -', 'import - --replace', 'import - --env /store.env'])(
    'rejects an import without a typed folder: %s',
    async (line) => {
      expect(await run(kind, line)).toEqual(rejection(/import needs --data-dir/));
    },
  );

  it.each(['--engine etcd://db:2379', '--catalogs 3'])('rejects an import with %s', async (option) => {
    expect(await run(kind, `import - --data-dir /other ${option}`)).toEqual(rejection(/container's settings select/));
  });

  it('tells the user to correct the settings that the command has read', async () => {
    expect((await run(kind, 'import - --dry-run')).message).toBe("Check the container's settings.");
    expect((await run(kind, 'import - --dry-run --env /store.env')).message).toBe('Check the file that --env names.');
  });
});

describe("the image's toystore command, when it calls members without a typed --env", () => {
  const onServer = { ENGINE: 'etcd://db:2379' };

  it.each(onMembers.flatMap((line) => [line, `${line} --data-dir /other`]))(
    "uses a service's settings, but not a catalog's: %s",
    async (line) => {
      expect(await targetOf('service', line)).toEqual({ settings: containerSettings });
      expect(await run('catalog', line)).toEqual(rejection(/frontend's container/));
    },
  );

  it("does not replace a store on a server from a catalog's container, which cannot probe the order replicas", async () => {
    const line = 'import - --replace --data-dir /other';

    expect(await run('catalog', line, onServer)).toEqual(rejection(/frontend's container/));
    expect(await targetOf('catalog', `${line} --dry-run`, onServer)).toBeDefined();
    expect(await targetOf('catalog', `${line} --env /store.env`, onServer)).toBeDefined();
    expect(await targetOf('service', line, onServer)).toBeDefined();
  });
});
