import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, jest } from '@jest/globals';
import { readRecording } from '@toystore/demo/recording';
import { runTool, type Finished } from '@toystore/simulate/testing/run-tool';
import { inWorkspace } from '@toystore/simulate/workspace';

jest.setTimeout(300_000);
const example = inWorkspace('tools/teach/src/maelstrom/example/raft.py');
const folder = mkdtempSync(join(tmpdir(), 'maelstrom-spec-'));
afterAll(() => rmSync(folder, { recursive: true }));

function judge(flags: string, ...rest: string[]): Promise<Finished> {
  const words = `--hang-seconds 100 --seconds 1 --schedules 1 ${flags}`.trim().split(' ');
  return runTool(['maelstrom', ...words, ...rest], { TMPDIR: folder });
}

/** Returns the command for a node that responds to `init` and runs `code` for every other message. */
function nodeThat(code: string, onInit = "reply({ type: 'init_ok' })"): string[] {
  const script = `readline.createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, dest, body } = JSON.parse(line);
    const send = (message) => console.log(JSON.stringify(message));
    const reply = (answer) => send({ src: dest, dest: src, body: { in_reply_to: body.msg_id, ...answer } });
    if (body.type === 'init') { ${onInit} }
    else { ${code} }
  });`;
  return ['--', process.execPath, '-e', script];
}

describe("the simulate maelstrom command, which tests a program that speaks Maelstrom's protocol", () => {
  it('passes the example Raft in Python, and records its messages and the injected faults', async () => {
    const file = join(folder, 'run.jsonl');

    const { exitCode, output } = await judge(
      '--faults all --seconds 6 --stretch 1 --seed 6',
      '--record',
      file,
      'python3',
      example,
    );

    const { recording, problems } = readRecording(readFileSync(file, 'utf8'));
    const seen = recording?.events.map((event) =>
      'topic' in event ? event.topic : 'state' in event ? event.state : event.kind,
    );
    expect(output).toContain('Every history was linearizable.');
    expect([exitCode, problems]).toEqual([0, []]);
    expect([...new Set(seen)]).toEqual(expect.arrayContaining(['vote', 'entries', 'cut', 'paused', 'dead']));
  });

  it('lets a node forward a request with the client as its source, and use the lin-kv service', async () => {
    const { output } = await judge(
      '--faults none',
      ...nodeThat("send({ src, dest: dest === 'n0' ? 'lin-kv' : 'n0', body })"),
    );

    expect(output).toContain('Every history was linearizable.');
  });

  it('reports partitions as not tested when there is only one node', async () => {
    const node = nodeThat("send({ src, dest: 'lin-kv', body })");

    const [text, json] = await Promise.all([
      judge('--nodes 1 --faults partition', ...node),
      judge('--nodes 1 --faults partition --json', ...node),
    ]);

    expect(text.output).toContain('Not tried: partition (more --seconds or --nodes).');
    expect(JSON.parse(json.output).notRun.faults).toEqual(['partition', 'pause', 'network', 'duplicate', 'kill']);
  });

  it('still passes a program that calls the timestamp service lin-tso during init and sends a wrong in_reply_to, and saves its logs', async () => {
    const logs = join(folder, 'logs');
    const onInit = `console.error('starting', body.node_id);
      reply({ type: 'error', in_reply_to: 7 });
      globalThis.ready = () => reply({ type: 'init_ok' });
      send({ src: dest, dest: 'lin-tso', body: { type: 'ts', msg_id: 1 } });`;
    const code = `if (src === 'lin-tso') return ready();
      reply({ type: 'write_ok', in_reply_to: -1 });
      send({ src, dest: 'lin-kv', body });`;

    const { exitCode, output } = await judge('--nodes 2 --faults none', '--logs', logs, ...nodeThat(code, onInit));

    expect(output).toMatch(/Warnings:\n.*in_reply_to is not a msg_id/);
    expect(exitCode).toBe(0);
    expect(readFileSync(join(logs, 'seed-1/n1.stderr.log'), 'utf8')).toBe('starting n1\n');
    expect(readFileSync(join(logs, 'seed-1/history.jsonl'), 'utf8')).toContain('"response":{"type":"cas_ok"');
  });

  it('reports a Liveness violation for a program that rejects every compare-and-set', async () => {
    const code = "body.type === 'cas' ? reply({ type: 'error', code: 11 }) : send({ src, dest: 'lin-kv', body })";

    const { exitCode, output } = await judge('--nodes 1 --hang-seconds 8', ...nodeThat(code));

    expect([exitCode, output]).toEqual([1, expect.stringMatching(/no cas succeeded[^]*cas 0 to 1 → error 11/)]);
  });

  // prettier-ignore
  it.each([
    ['Linearizability', /write 0 → ok.*<-- newer write\n.*error 20.*<-- stale read/, "reply(body.type === 'write' ? { type: 'write_ok' } : { type: 'error', code: 20 })", ''],
    ['No Crash', /n0 ended by itself with exit code 3[^]*last words/, "console.error('last', 'words'); process.exit(3)", ''],
    ['No Hang', /n0 .* within 1 s/, 'for (;;);', '--hang-seconds 1'],
    ['No Flood', /n0 wrote \d+ messages/, "console.log('\\n'.repeat(200_000))", ''],
    ['No Flood', /a line of more than/, "process.stdout.write('x'.repeat(5e6))", ''],
    ['Bounded Memory', /n0 took \d+ MB, more than 150 MB/, 'globalThis.kept ??= Buffer.alloc(2e8, 1)', '--memory-mb 150'],
    ['Protocol', /not a valid message: got it\n.*parser reports: Unexpected token/, "console.log('got it')", ''],
    ['Protocol', /neither \w+_ok nor an error/, "reply({ type: 'ok' })", ''],
    ['Protocol', /with the src ""/, "send({ src: '', dest: src, body })", ''],
    ['Protocol', /sent to "n9"/, "send({ src, dest: 'n9', body })", ''],
  ])('reports which guarantee a faulty program violates, and continues with the next seed (guarantee %s, message %s)', async (promise, detail, code, flags) => {
    const { exitCode, output } = await judge(`--nodes 1 --faults none --schedules 2 ${flags}`, ...nodeThat(code));

    expect(output).toContain(`seed 2  FAILED: ${promise}`);
    expect(output).toMatch(detail);
    expect(exitCode).toBe(1);
  });

  it.each([
    ['', /cannot be started .*ENOENT/],
    ['--faults kil', /kill/],
  ])('exits with code 2 for a missing program or an invalid option: %s', async (flags, complaint) => {
    const { exitCode, text } = await judge(flags, join(folder, 'gone'));

    expect([exitCode, text]).toEqual([2, expect.stringMatching(complaint)]);
  });
});
