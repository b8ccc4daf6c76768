import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { pages, workspace } from './repository-files.js';

/** The blocks that readers paste. A block that starts with `#!` is a file, and a `console` block includes output. */
const blocks = pages.flatMap((page) =>
  [...readFileSync(join(workspace, page), 'utf8').matchAll(/^ *```(sh|bash|shell|console)\b.*\n([^]*?)^ *```/gm)]
    .map(([, language, text = '']) => (language === 'console' ? (text.match(/(?<=^\$ ).*\n/gm) ?? []).join('') : text))
    .filter((text) => !text.startsWith('#!'))
    .map((text) => ({ page, text, start: text.split('\n', 1)[0] })),
);

/** Files that a reader has, and that the manual reads or matches. In zsh, a wildcard without a match is an error. */
const readersFiles = [
  'data/var/order-1/orders.csv',
  'data/var/order-1/service.log',
  'docs/three-machines/store.env',
  'shop.toystore',
  'toys.csv',
  'shoppers/client-1.csv',
  '../submissions/a/raft.ts',
];

// With an empty PATH, no program runs. Each shell calls its handler for unknown commands, which records the arguments.
// In a pipeline, it also reads its input, because the command before it could otherwise get SIGPIPE.
const recorder = `record() {
  local line=$(printf '<%s>' "$@"); printf '%s\\n' "$line" >&3
  if [ -p /dev/stdin ]; then /bin/cat >/dev/null; fi
}
command_not_found_handle() { record "$@"; }
command_not_found_handler() { record "$@"; }
cd() { record cd "$@"; }
kill() { record kill "$@"; }`;
const shells = { bash: ['--norc', '--noediting', '-i'], zsh: ['-f', '+o', 'zle', '+m', '-i'] };

(existsSync('/bin/zsh') ? describe : describe.skip)('pasting into an interactive shell [needs Linux]', () => {
  let home: string;
  beforeAll(() => {
    home = mkdtempSync(join(tmpdir(), 'shell-blocks-'));
    for (const file of readersFiles.map((path) => join(home, 'checkout', path))) {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, '');
    }
  });
  afterAll(() => rmSync(home, { recursive: true }));

  function paste(shell: keyof typeof shells, text: string) {
    // In a session of its own, the shell cannot take over the terminal of the test run.
    const { output, stderr, error } = spawnSync('/usr/bin/setsid', ['--wait', `/bin/${shell}`, ...shells[shell]], {
      cwd: join(home, 'checkout'),
      env: { HOME: home, PATH: home, PS1: '', PS2: '' },
      input: `${recorder}\necho PASTED >&2\n${text}\nwait\n`,
      stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
      encoding: 'utf8',
      timeout: 30_000,
      killSignal: 'SIGKILL',
    });
    if (error !== undefined) throw error;
    return {
      // Pipelines and background jobs record in any order.
      commands: (output[3] ?? '').split('\n').filter(Boolean).sort(),
      errors: stderr.slice(stderr.indexOf('PASTED')).match(/\b(bash|zsh): .*/g) ?? [],
    };
  }

  it.each(blocks)('runs the same commands in bash and zsh: $page, $start', ({ text }) => {
    const inBash = paste('bash', text);

    expect(inBash.commands).not.toEqual([]);
    expect(inBash.errors).toEqual([]);
    expect(paste('zsh', text)).toEqual(inBash);
  });

  it.each(['npm start # the store', 'curl host/orders/0?include=cost', 'flags="-i -s"; curl $flags'])(
    'notices that the shells differ on %s',
    (text) => {
      expect(paste('zsh', text).commands).not.toEqual(paste('bash', text).commands);
    },
  );
});
