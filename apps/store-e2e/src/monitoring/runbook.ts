import { exec } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { until } from '../store-under-test.js';
import { movedTo } from './prometheus.js';

const checkout = fileURLToPath(new URL('../../../../', import.meta.url));
/** Matches commands that apply only to a store run by systemd, or to PostgreSQL. */
const needsSystemdOrPostgres = /systemctl|journalctl|\/var\/lib\/toystore|\/etc\/toystore|pg_isready/;
/** Matches diagnostic commands, which must print something. */
const diagnostic = /^(npm run lab -- status|curl|tail|df|du|grep)\b/;

/** The running toy store that a monitoring alert is about. */
export interface FaultyStore {
  readonly port: number;
  readonly dataDir: string;
  /** The port of the etcd server that holds the toy store's replicated log. */
  readonly etcdPort?: number;
}

/** Reads docs/store/runbook.md by section, and runs its commands as an on-call operator would. */
export class Runbook {
  readonly text = readFileSync(`${checkout}docs/store/runbook.md`, 'utf8');

  section(heading: string): string {
    const found = this.text.split(/^## /m).find((section) => section.startsWith(`${heading}\n`));
    if (found === undefined) throw new Error(`docs/store/runbook.md has no section ${heading}.`);
    return found;
  }

  /** Returns the commands that apply to a store run by `npm start`, from one section or the whole page. */
  commands(section = this.text): readonly string[] {
    return [...section.matchAll(/```sh\n(.*?)```/gs)]
      .flatMap(([, lines = '']) => lines.trim().split('\n'))
      .filter((command) => !needsSystemdOrPostgres.test(command));
  }

  /**
   * Runs the commands of a section in order, changing only the store's ports and data directory. If the section links
   * to the section "First response", that section's commands run first.
   */
  async follow(heading: string, store: FaultyStore): Promise<void> {
    const section = this.section(heading);
    const firstResponse = section.includes('](#first-response)') ? this.section('First response') : '';
    const commands = this.commands(firstResponse + section);
    if (commands.length === 0) throw new Error(`Nothing can be pasted from ${heading}.`);
    for (const command of commands) await untilItWorks(command, store);
  }
}

/** Runs a runbook command against the store. Resolves to its output, and rejects if it fails. */
export async function runRunbookCommand(
  command: string,
  { port, dataDir, etcdPort }: FaultyStore,
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const there = movedTo(port, command)
    .replace(/npm run lab -- (\w+)/, `npm run --silent lab -- $1 --data-dir data/var`)
    .replaceAll('data/var', dataDir)
    .replace('2379', String(etcdPort));
  return promisify(exec)(there, { cwd: checkout, timeout: 60_000 });
}

/** Retries the command, because a process that has just started does not respond immediately. */
async function untilItWorks(command: string, store: FaultyStore): Promise<void> {
  let failure: unknown;
  await until(`\`${command}\` works`, async () => {
    try {
      const { stdout } = await runRunbookCommand(command, store);
      if (!diagnostic.test(command) || stdout.trim() !== '') return true;
      failure = 'it printed nothing';
    } catch (error) {
      failure = error;
    }
    return false;
  }).catch((error: unknown) => {
    throw new Error(`${String(error)} ${String(failure)}`, { cause: error });
  });
}
