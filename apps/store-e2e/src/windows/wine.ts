import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const checkout = join(import.meta.dirname, '../../../../');
/** The folder of a Windows build of Node.js, with node.exe and npm.cmd. */
const windowsNode = process.env['WINDOWS_NODE'] ?? '';

export const hasWine: boolean =
  windowsNode !== '' && existsSync(join(windowsNode, 'node.exe')) && spawnSync('wine', ['--version']).status === 0;

export interface WineResult {
  readonly code: number | null;
  /** Both stdout and stderr. */
  readonly output: string;
}

export interface WineProcess {
  readonly child: ChildProcess;
  readonly ended: Promise<WineResult>;
  output(): string;
}

/** A temporary Wine prefix, with the built checkout at `C:\store` and Node.js on the path. */
export class Wine {
  private fileCount = 0;

  private constructor(private readonly folder: string) {}

  static async create(): Promise<Wine> {
    const wine = new Wine(await mkdtemp(join(tmpdir(), 'toystore-wine-')));
    try {
      await wine.require('wine', ['wineboot', '--init']);
      // Node.js does not start on the version of Windows that Wine reports by default.
      await wine.require('wine', ['winecfg', '-v', 'win10']);
      await symlink(windowsNode, wine.onDriveC('node'));
      await symlink(checkout, wine.onDriveC('store'));
    } catch (error) {
      await wine.remove();
      throw error;
    }
    return wine;
  }

  /** The Linux path of a file on drive C:. */
  onDriveC(...path: readonly string[]): string {
    return join(this.folder, 'prefix/drive_c', ...path);
  }

  /** Runs a command line with cmd.exe in the checkout. A batch file keeps the line from being quoted a second time. */
  type(commandLine: string): WineProcess {
    const batch = `typed-${this.fileCount++}.cmd`;
    writeFileSync(this.onDriveC(batch), `@cd /d C:\\store\r\n@${commandLine}\r\n`);
    return this.start('wine', ['cmd', '/c', `C:\\${batch}`]);
  }

  /** Starts node.exe without a shell. Wine turns a SIGINT to the returned child into Ctrl-C. */
  node(...args: readonly string[]): WineProcess {
    return this.start('wine', ['C:\\node\\node.exe', ...args]);
  }

  /** Ends every process in this Wine prefix, and deletes the prefix's folder. */
  async remove(): Promise<void> {
    await this.start('wineserver', ['--kill']).ended;
    await this.start('wineserver', ['--wait']).ended;
    await rm(this.folder, { recursive: true, force: true });
  }

  private async require(program: string, args: readonly string[]): Promise<void> {
    const { code, output } = await this.start(program, args).ended;
    if (code !== 0) throw new Error(`${program} ${args.join(' ')} exited with ${code}: ${output}`);
  }

  private start(program: string, args: readonly string[]): WineProcess {
    // Under Wine, Node.js cannot write to a Linux pipe.
    const file = join(this.folder, `output-${this.fileCount++}`);
    const descriptor = openSync(file, 'a');
    const child = spawn(program, args, {
      cwd: this.folder,
      env: this.env(),
      stdio: ['ignore', descriptor, descriptor],
    });
    closeSync(descriptor);
    const output = (): string => readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
    const ended = once(child, 'exit').then(([code]) => ({ code: code as number | null, output: output() }));
    return { child, ended, output };
  }

  /** The environment is not inherited, because the variables of Linux's npm and Nx would mislead the Windows npm. */
  private env(): NodeJS.ProcessEnv {
    return {
      PATH: process.env['PATH'],
      HOME: this.folder,
      LANG: 'C.UTF-8',
      WINEPREFIX: join(this.folder, 'prefix'),
      WINEPATH: 'C:\\node',
      WINEDEBUG: '-all',
      // Keeps Wine from downloading Mono and Gecko, and from writing desktop menus.
      WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
      // The quotes hide `--require` from the services' launcher (`launch`), which would mistake it for a tracing agent
      // and not load their bundles.
      NODE_OPTIONS: '"--require=C:/store/apps/store-e2e/src/windows/wine-preload.cjs"',
      npm_config_update_notifier: 'false',
    };
  }
}
