import { execFile } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { bundleTestProgram } from '@toystore/packing/test-program';

const preload = fileURLToPath(new URL('select-release.cjs', import.meta.url));
/** The earlier release resolves its third-party packages from this folder. */
const packages = fileURLToPath(new URL('../../../../node_modules', import.meta.url));

/**
 * The N in `fixtures/release-N.tar.gz` of the previous release (commit 5dda80c), whose processes run alongside the
 * tested ones during a rolling upgrade.
 */
export const previousRelease = 13;

/** An installation of an earlier release, which selected processes run until they are upgraded. */
export class EarlierRelease {
  private constructor(private readonly folder: string) {}

  /**
   * @param release - The N of `fixtures/release-N.tar.gz`, which `pack.mjs` creates.
   * @param processes - The names of the processes that run it. A service's name is the last segment of its `DATA_DIR`.
   */
  static async install(release: number, processes: readonly string[]): Promise<EarlierRelease> {
    const archive = fileURLToPath(new URL(`../../fixtures/release-${release}.tar.gz`, import.meta.url));
    const folder = await mkdtemp(join(tmpdir(), 'toystore-release-'));
    await mkdir(join(folder, 'release'));
    await promisify(execFile)('tar', ['-xzf', archive, '-C', join(folder, 'release')]);
    await symlink(packages, join(folder, 'node_modules'));
    await mkdir(join(folder, 'runs'));
    const installation = new EarlierRelease(folder);
    for (const name of processes) await installation.goBack(name);
    return installation;
  }

  /** The path of a file in one of the release's packages. */
  fileOf(packageName: string, file: string): string {
    return join(this.folder, 'release', 'node_modules', packageName, file);
  }

  /** The environment variables that make a service load the earlier release while that release is selected for it. */
  get env(): Record<string, string> {
    return { EARLIER_RELEASE: this.folder, NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
  }

  /** Bundles a test program with both releases. The returned function maps a process name to its release's bundle. */
  async build(program: URL): Promise<(name: string) => string> {
    const tested = await bundleTestProgram(program);
    const earlier = await bundleTestProgram(program, join(this.folder, 'release'));
    return (name) => {
      const run = join(this.folder, 'runs', name);
      if (!existsSync(run)) return tested;
      writeFileSync(run, 'loaded');
      return earlier;
    };
  }

  /** Selects the tested release for the process's next start. Rejects if it never loaded the earlier release. */
  async upgrade(name: string): Promise<void> {
    const run = join(this.folder, 'runs', name);
    if ((await readFile(run, 'utf8')) !== 'loaded') throw new Error(`${name} has not run the earlier release.`);
    await rm(run);
  }

  /** Makes the process run the earlier release from its next start. */
  async goBack(name: string): Promise<void> {
    await writeFile(join(this.folder, 'runs', name), '');
  }

  async remove(): Promise<void> {
    await rm(this.folder, { recursive: true, force: true });
  }
}
