import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const hook = new URL('run-earlier.mjs', import.meta.url).href;
/** What the release has from npm is taken from here. */
const packages = fileURLToPath(new URL('../../../../node_modules', import.meta.url));

/** The number of the previous release (f488cf2), whose processes run alongside the tested ones during a rolling upgrade. */
export const previousRelease = 4;
/** The number of 0bb942a, the last release without costs, corrections and run-time schedules. */
export const release0bb942a = 3;

/** An installation of an earlier release, for some processes until they are upgraded. */
export class EarlierRelease {
  private constructor(private readonly folder: string) {}

  /**
   * @param release of `fixtures/release-N.tar.gz`; `pack.mjs` makes them
   * @param processes the names of those that run it, which their folders (`DATA_DIR`) have, too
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

  /** For the processes. */
  get env(): Record<string, string> {
    return { EARLIER_RELEASE: this.folder, NODE_OPTIONS: `--import=${hook}` };
  }

  /** From its next start on, the process is of the release that is tested. Rejects when it was of that one all the time. */
  async upgrade(name: string): Promise<void> {
    const run = join(this.folder, 'runs', name);
    if ((await readFile(run, 'utf8')) !== 'loaded') throw new Error(`${name} has not run the earlier release.`);
    await rm(run);
  }

  /** From its next start on, the process is of the earlier release. */
  async goBack(name: string): Promise<void> {
    await writeFile(join(this.folder, 'runs', name), '');
  }

  async remove(): Promise<void> {
    await rm(this.folder, { recursive: true, force: true });
  }
}
