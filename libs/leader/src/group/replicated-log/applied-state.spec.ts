import { describe, expect, it } from '@jest/globals';
import type { Entry, LogIndex, Term } from '@quorumkit/raft';
import { AppliedState } from './applied-state.js';
import { encodeCommand } from './command-envelope.js';
import type { CommittedEntry } from './state-machine.js';
import { noExtensionState } from '../../../test/no-extension-state.js';

const minute = 60_000;
const noon = Date.UTC(2030, 0, 1, 12);

function newState(commands = 0) {
  const seen: CommittedEntry[] = [];
  const machine = {
    commands,
    apply: (entry: CommittedEntry) => seen.push(entry),
    snapshot: () => seen.length,
    restore: () => undefined,
  };
  return { state: new AppliedState(machine, { resultsMax: 10, resultTtlMs: 10 * minute }, noExtensionState), seen };
}

/** @param leadingMs - How long the leader of `term` has led, by its own clock. */
function entry(index: number, key: string | undefined, leadingMs: number, term = 1, needs = 0): Entry {
  const stamp = { wallMs: noon + leadingMs, term, leadingMs };
  return {
    index: index as LogIndex,
    term: term as Term,
    kind: 'command',
    data: encodeCommand({ stamp, key, commandJson: String(index), needs }),
  };
}

/** Returns the state as another member would have it after restoring a snapshot of this one. */
function copyOf(state: AppliedState): ReturnType<typeof newState> {
  const copy = newState();
  copy.state.restore({ index: state.appliedIndex as LogIndex, term: 1 as Term, data: state.snapshot() });
  return copy;
}

describe('AppliedState, which applies committed log entries to the state machine', () => {
  it('applies a command once, however often its idempotency key appears in the log', () => {
    const { state, seen } = newState();
    const first = state.apply(entry(1, 'k', 0));

    const again = state.apply(entry(2, 'k', 1000));

    expect(first).toMatchObject({ kind: 'command', outcome: { kind: 'done', result: 1 } });
    expect(again).toMatchObject({ kind: 'replayed', index: 1, term: 1, outcome: { kind: 'done', result: 1 } });
    expect(seen.map(({ index }) => index)).toEqual([1]);
  });

  it('throws for a repeated or skipped log index', () => {
    const { state, seen } = newState();
    state.apply(entry(1, undefined, 0));

    expect(() => state.apply(entry(1, undefined, 0))).toThrow('entry 1 cannot follow entry 1');
    expect(() => state.apply(entry(3, undefined, 0))).toThrow('entry 3 cannot follow entry 1');
    expect([state.appliedIndex, seen.length]).toEqual([1, 1]);
  });

  it('restores a snapshot in the older format version 1, and continues to apply and deduplicate commands', () => {
    const { state } = newState();
    state.apply(entry(1, 'k', minute));
    const { leadership: _, ...rest } = JSON.parse(state.snapshot().toString('utf8')) as Record<string, unknown>;
    const { state: later, seen } = newState();

    const data = Buffer.from(JSON.stringify({ ...rest, version: 1 }));
    later.restore({ index: 1 as LogIndex, term: 1 as Term, data });

    expect(later.apply(entry(2, 'k', 2 * minute))).toMatchObject({ kind: 'replayed', index: 1 });
    expect(later.apply(entry(3, 'new', 3 * minute))).toMatchObject({ kind: 'command' });
    expect(seen.map(({ index }) => index)).toEqual([3]);
    expect(seen[0]?.time).toBeGreaterThanOrEqual(noon + minute);
  });

  it('rejects a snapshot in an unknown format, and changes nothing', () => {
    const { state } = newState();
    state.apply(entry(1, 'k', 0));
    const data = Buffer.from(JSON.stringify({ version: 5 }));

    expect(() => state.restore({ index: 9 as LogIndex, term: 1 as Term, data })).toThrow(
      'a snapshot in format 5 cannot be read: this release supports only formats 1 to 4',
    );
    expect(state.appliedIndex).toBe(1);
  });

  it('records in snapshots the command version that applied entries required, so that an older release cannot restore them', () => {
    const { state } = newState(2);
    const versions = [JSON.parse(state.snapshot().toString('utf8')) as unknown];
    state.apply(entry(1, undefined, 0, 1, 2));
    const data = state.snapshot();
    const [later, earlier] = [newState(2).state, newState(1).state];

    later.restore({ index: 1 as LogIndex, term: 1 as Term, data });
    later.apply(entry(2, undefined, 0));
    versions.push(JSON.parse(later.snapshot().toString('utf8')));

    expect(versions).toMatchObject([{ version: 2 }, { version: 4, needs: 2 }]);
    expect(() => earlier.restore({ index: 1 as LogIndex, term: 1 as Term, data })).toThrow(
      'up to entry 1 it needs version 2 of the commands, but StateMachine.commands of this member is 1',
    );
    expect(earlier.appliedIndex).toBe(0);
  });

  it("restores the log's clock and the idempotency keys from a snapshot, and expires keys when other replicas do", () => {
    const { state } = newState();
    state.apply(entry(1, 'k', 0));
    state.apply(entry(2, 'l', 4 * minute));
    const copy = copyOf(state).state;
    const times = [copy.logTime, state.logTime];

    const kinds = [entry(3, 'k', 9 * minute), entry(4, 'k', 10 * minute), entry(5, 'l', 13 * minute)].map((each) => [
      state.apply(each).kind,
      copy.apply(each).kind,
    ]);

    expect(times).toEqual([noon + 4 * minute, noon + 4 * minute]);
    expect(kinds).toEqual([
      ['replayed', 'replayed'],
      ['command', 'command'],
      ['replayed', 'replayed'],
    ]);
    expect(copy.logTime).toBe(state.logTime);
  });

  it('computes the same log time for the next entry whether or not it was restored from a snapshot in mid-term', () => {
    const { state } = newState();
    state.apply(entry(1, undefined, 0));
    state.apply(entry(2, undefined, 60 * minute, 2));
    const copy = copyOf(state).state;

    state.apply(entry(3, undefined, 61 * minute, 2));
    copy.apply(entry(3, undefined, 61 * minute, 2));

    expect(copy.logTime).toBe(state.logTime);
    expect(state.logTime - noon).toBeLessThan(65 * minute);
  });
});
