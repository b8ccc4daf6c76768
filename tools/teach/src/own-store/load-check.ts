import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { Failed, NotChecked, type Trial } from './trial.js';

/** The part of the client's JSON report that is graded. */
interface Report {
  readonly requirements?: readonly { id: string; status: string; detail: string; examples: readonly string[] }[];
}

const client = fileURLToPath(new URL('../../../../apps/client/dist/main.js', import.meta.url));

export async function load(trial: Trial): Promise<string> {
  const toys = trial.file.items.filter((name) => !name.includes(','));
  const options = { url: trial.file.url, toys: toys.join(), requests: 100, seconds: 10, prob: 0.5, seed: 1 };
  const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  trial.log(`npm run client -- ${args.join(' ')}`);
  const { stdout, stderr } = await runClient(args, 60_000 + trial.timeoutMs);
  const { requirements = [] } = JSON.parse(stdout.trimEnd().endsWith('}') ? stdout : '{}') as Report;
  const decided = requirements.filter(({ status }) => status !== 'not-checked');
  if (decided.length === 0) throw new NotChecked(`The client reached no result. ${stderr.slice(0, 500)}`.trim());
  for (const { id, detail, examples } of decided) for (const line of [`${id}: ${detail}`, ...examples]) trial.log(line);
  const failed = decided.filter(({ status }) => status === 'failed');
  if (failed.length > 0) throw new Failed(failed.map(({ id, detail }) => `${id}: ${detail}`).join(' '));
  return `The store passed ${decided.length} requirements of the client.`;
}

function runClient(args: readonly string[], timeout: number): Promise<{ stdout: string; stderr: string }> {
  return new Promise((resolve) => {
    const kill = (): boolean => child.kill('SIGKILL');
    const options = { timeout, killSignal: 'SIGKILL' } as const;
    const child = execFile(
      process.execPath,
      [client, ...args, '--json', '--no-out'],
      options,
      (_error, stdout, stderr) => {
        process.off('exit', kill);
        resolve({ stdout, stderr });
      },
    );
    process.once('exit', kill);
  });
}
