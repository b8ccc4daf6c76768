import { mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { RunningProgram } from '@toystore/harness';
import { findFreeBasePort } from '@toystore/lab';
import { buildInputs, copyCheckout } from '@toystore/packing/checkout-copy';
import { namedBlock } from '../named-block.js';
import { workspace } from '../task-graph.js';

jest.setTimeout(600_000);

const running: RunningProgram[] = [];
let copy: string;

function start(command: string): RunningProgram {
  const PATH = [join(copy, 'node_modules/.bin'), process.env['PATH']].join(delimiter);
  const options = { cwd: copy, env: { PATH, HOME: process.env['HOME'], NX_DAEMON: 'false' } };
  const program = new RunningProgram('sh', ['-c', `exec ${command}`], options);
  running.push(program);
  return program;
}

async function expectSuccess(command: string): Promise<void> {
  const program = start(command);
  await program.closed;
  if ((await program.ended) !== 0) throw new Error(`${command} failed:\n${program.output}`);
}

const read = (path: string): string => readFileSync(join(copy, path), 'utf8');
const edit = (path: string, change: (text: string) => string): void =>
  writeFileSync(join(copy, path), change(read(path)));

beforeAll(async () => {
  copy = realpathSync(mkdtempSync(join(tmpdir(), 'toystore-library-')));
  copyCheckout(copy, buildInputs());
  symlinkSync(join(workspace, 'node_modules/.bin'), join(copy, 'node_modules/.bin'));
  writeFileSync(join(copy, '.env.local'), `PORT=${await findFreeBasePort()}\n`);
  await expectSuccess(namedBlock('generate-library'));
});

afterEach(async () => {
  for (const program of running) program.signal('SIGTERM');
  await Promise.all(running.splice(0).map(({ closed }) => closed));
});

afterAll(() => rmSync(copy, { recursive: true, force: true }));

describe('a generated library [needs a POSIX shell]', () => {
  it('passes the build, the type check, lint, its test and the formatter unedited', async () => {
    await expectSuccess('nx run-many -t build typecheck lint test -p pricing');
    await expectSuccess('prettier --check libs/pricing tsconfig.json');
  });

  it('is in the lockfile that npm ci checks', async () => {
    await expectSuccess('npm ci --dry-run --offline --ignore-scripts');
  });
});

describe('a service that imports a generated library as the guide says [needs a POSIX shell]', () => {
  beforeAll(async () => {
    // The copy links to the installed packages of the checkout, which npm must not change.
    await expectSuccess(`${namedBlock('depend-on-library')} --package-lock-only --offline --ignore-scripts`);
    edit('apps/catalog/tsconfig.lib.json', (text) =>
      text.replace('"references": [', `$&${namedBlock('reference-library')},`),
    );
    edit('apps/catalog/src/main.ts', (text) => `${namedBlock('import-library')}\n${text}console.log(greeting('Tux'));`);
    writeFileSync(
      join(copy, 'apps/catalog/src/greeting.spec.ts'),
      `${namedBlock('import-library')}\nit('greets', () => expect(greeting('Tux')).toContain('Tux'));`,
    );
  });

  it('passes the type check, lint and a test that imports the library', async () => {
    await expectSuccess('nx run catalog:typecheck');
    await expectSuccess('eslint apps/catalog/src/main.ts');
    await expectSuccess('nx test catalog greeting');
  });

  it('has the library in its bundle', async () => {
    rmSync(join(copy, 'libs/pricing/dist'), { recursive: true, force: true });

    await expectSuccess('node tools/workspace/build.mjs');

    await expectSuccess('grep -rq "Welcome, " apps/catalog/bundle');
  });

  it('is restarted under nx serve after an edit of the library', async () => {
    const serve = start('nx serve catalog');
    await serve.printed('Welcome, Tux!');

    edit('libs/pricing/src/greeting.ts', (text) => text.replace('Welcome', 'Goodbye'));

    expect(await serve.printed('Goodbye, Tux!')).not.toContain('The build failed');
  });
});
