import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseEnv } from 'node:util';

const checkout = fileURLToPath(new URL('../../../../', import.meta.url));
const unitPath = '/etc/systemd/system/toystore@.service';

/** The command, environment and working directory with which the systemd unit would start a service. */
export interface ServiceStart {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
}

/** The values of `machine.env`, and the data directory. */
export interface MachineSettings {
  readonly machine: number;
  readonly address: string;
  readonly dataDir: string;
}

/** The configuration files that docs/three-machines.md shows, keyed by the path that precedes each code block. */
export class Manual {
  private readonly files: ReadonlyMap<string, string>;

  constructor(private readonly page = readFileSync(new URL('docs/three-machines.md', `file://${checkout}`), 'utf8')) {
    const blocks = page.matchAll(/^`(\/etc\/[^`]+)`[^\n]*\n\n```(?:ini|yaml)\n(.*?)```/gms);
    this.files = new Map([...blocks].map(([, path = '', text = '']) => [path, text]));
  }

  file(path: string): string {
    const text = this.files.get(path);
    if (text === undefined) throw new Error(`The page has no ${path}, only ${[...this.files.keys()].join(', ')}.`);
    return text;
  }

  /** Returns the manual after applying its own `sed` command, which changes a machine's address. */
  afterReplacement(): Manual {
    const [, from, to] = /sed -i 's#(\S+?)#(\S+?)#g'/.exec(this.page) ?? [];
    if (from === undefined || to === undefined) throw new Error('The page has no command that changes an address.');
    return new Manual(this.page.replaceAll(from, to));
  }

  /**
   * Evaluates the unit as systemd would: reads its environment files in order, and substitutes the variables and the
   * instance name into its command. Only the paths are changed for the test.
   */
  start(service: string, { machine, address, dataDir }: MachineSettings): ServiceStart {
    const unit = this.file(unitPath).replaceAll('%i', service);
    const settings = [...unit.matchAll(/^EnvironmentFile=(-?)(.+)$/gm)].map(([, optional, path = '']) =>
      optional === '-' && !this.files.has(path) ? '' : this.file(path),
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
