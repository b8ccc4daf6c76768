import { describeEvent, type RecordedEvent } from '@toystore/demo/recording';
import { isHeartbeat } from '../player/event-lines.js';
import { Recorder } from '@toystore/simulate/recording/recorder';
import { type RaftMove, smallRaft } from './small-raft.js';
import type { Detail } from './small-world.js';

async function record(moves: readonly RaftMove[], detail?: Detail): Promise<readonly RecordedEvent[]> {
  const recorder = new Recorder();
  await smallRaft.play(moves, recorder, detail);
  return recorder.finish({ title: '', world: 'virtual' }).events;
}

const logChanges = (events: readonly RecordedEvent[]): readonly string[] =>
  events.filter(({ kind }) => kind === 'entries').map(describeEvent);
const arrows = (events: readonly RecordedEvent[]): readonly string[] =>
  events.flatMap((event) =>
    event.kind === 'message' && !isHeartbeat(event)
      ? [`${event.from} → ${event.to}: ${event.label ?? event.text}`]
      : [],
  );
const write: RaftMove = { kind: 'stand and write', actor: 'r1', away: 'r3' };

describe('the simplified recording of three Raft replicas for a lesson', () => {
  it('shows an election as RequestVote and its response only', async () => {
    const events = await record([{ kind: 'stand', actor: 'r1', away: 'r3' }]);

    expect(arrows(events)).toEqual(['r1 → r2: RequestVote t1', 'r1 → r3: RequestVote t1', 'r2 → r1: vote granted, t1']);
    expect(logChanges(events)).toEqual([]);
  });

  it("shows a write with its value and real log index, and the client's acknowledgement after the commit", async () => {
    const events = await record([write]);

    const lines = events.map(describeEvent);
    expect(logChanges(events)).toEqual(['r1 has entry 2 of term 1: x=1', 'r2 has entry 2 of term 1: x=1']);
    expect(lines.slice(lines.indexOf('r1 commits up to entry 2'))).toContain('r1 → client: OK, x=1 is committed');
  });

  it('shows no-op entries when the lesson asks for them', async () => {
    expect(logChanges(await record([write], 'no-op entries'))).toContain('r1 has entry 1 of term 1: no-op');
  });

  it("omits the replication of a new leader's no-op entry, even if it reuses the index of a lost write", async () => {
    const events = await record([
      { kind: 'stand', actor: 'r1', away: 'r3' },
      { kind: 'write, followers lose power', actor: 'r1', away: 'r3' },
      { kind: 'stand', actor: 'r2', away: 'r1' },
    ]);

    expect(arrows(events).at(-1)).toBe('r3 → r2: vote granted, t2');
  });

  it('labels a heartbeat that announces a commit differently from one that confirms leadership for a read', async () => {
    const events = await record([{ kind: 'stand and read', actor: 'r1', away: 'r3' }], 'no-op entries');

    expect(arrows(events).filter((arrow) => arrow.startsWith('r1 → r2: Heartbeat'))).toEqual([
      'r1 → r2: Heartbeat t1, commit 1',
      'r1 → r2: Heartbeat t1: quorum check for the read',
    ]);
  });

  it('shows the heartbeats that confirm leadership between a read request and its result', async () => {
    const events = await record([write, { kind: 'read', actor: 'r1', away: 'r3' }]);

    expect(arrows(events).slice(-5)).toEqual([
      'client → r1: read x',
      'r1 → r2: Heartbeat t1: quorum check for the read',
      'r1 → r3: Heartbeat t1: quorum check for the read',
      'r2 → r1: my term is 1',
      'r1 → client: read returns x=1',
    ]);
  });
});
