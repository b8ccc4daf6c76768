import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseEnv } from 'node:util';

const checkout = join(import.meta.dirname, '../../../../');
const unitPath = '/etc/systemd/system/toystore@.service';
const secret = 'a-secret-that-all-machines-of-this-test-share';
const sourceOf = (path: string): string => join(checkout, 'docs/three-machines', basename(path));

/** The command, environment and working directory with which the systemd unit would start a service. */
export interface ServiceStart {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
}

/** The settings that differ between machines: those in the `machine.env` file, and the data directory. */
export interface MachineSettings {
  readonly machine: number;
  readonly address: string;
  readonly dataDir: string;
}

/** The configuration files in docs/three-machines, as an operator has installed them. */
export class Manual {
  /** @param installedIn - A folder with the operator's edited copies, which take precedence over the examples. */
  constructor(private readonly installedIn?: string) {}

  /** Returns the config file that an operator would install at `path`, with `replace-me` set to a secret. */
  file(path: string): string {
    const copy = this.installedIn && join(this.installedIn, basename(path));
    return readFileSync(copy && existsSync(copy) ? copy : sourceOf(path), 'utf8').replace('replace-me', secret);
  }

  /**
   * Evaluates the unit as systemd would: reads its environment files in order, and substitutes the variables and the
   * instance name into its command. Only the paths are changed for the test.
   */
  start(service: string, { machine, address, dataDir }: MachineSettings): ServiceStart {
    const unit = this.file(unitPath).replaceAll('%i', service);
    const settings = [...unit.matchAll(/^EnvironmentFile=(-?)(.+)$/gm)].map(([, optional, path = '']) =>
      optional === '-' && !existsSync(sourceOf(path)) ? '' : this.file(path),
    );
    const read = parseEnv(settings.join('\n')) as Record<string, string>;
    // These values come from `machine.env`, the only file that differs between machines.
    const env = { ...read, MACHINE: String(machine), ADDRESS: address };
    const [, line = ''] = /^ExecStart=(.+)$/m.exec(unit) ?? [];
    const command = line
      .replace(/\$\{(\w+)\}/g, (_, name: keyof typeof env) => env[name] ?? '')
      .replace('/var/lib/toystore', dataDir)
      .replace('/usr/bin/node', process.execPath)
      .split(' ');
    return { command, env, cwd: checkout };
  }
}
