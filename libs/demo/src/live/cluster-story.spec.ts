import { describe, expect, it } from '@jest/globals';
import type { ClusterView, MemberView } from '@toystore/contracts';
import { cache, member, unresponsive, view, withReplica } from '../testing/views.js';
import { ClusterStory, entriesBehind } from './cluster-story.js';

/** Feeds successive cluster states to a `ClusterStory`, and returns its messages for all but the first. */
function reportedEvents(...views: readonly ClusterView[]): string[] {
  const story = new ClusterStory();
  story.next(view());
  return views.flatMap((next) => story.next(next)).map(({ text }) => text);
}

describe('ClusterStory, which turns changes of the cluster state into messages for the demo page', () => {
  it('starts by naming the observing frontend and the leader', () => {
    expect(new ClusterStory().next(view())).toEqual([
      { tone: 'plain', text: 'Watching through frontend-1. order-3 leads in term 4.' },
    ]);
    expect(new ClusterStory().next(view({ leader: null }))).toMatchObject([{ tone: 'warn' }]);
  });

  it('reports nothing while the cluster is stable, even under load', () => {
    const busy = view({ cache: cache({ hits: 900, invalidations: 40 }) });
    const behind = withReplica(member({ lastLogIndex: 17, commitIndex: 17 }));

    expect(reportedEvents(view(), busy, behind, view())).toEqual([]);
  });

  it("reports the leader's death, the election and the return of the killed replica", () => {
    const dead = unresponsive('order-3', 'gone');
    const replicas = [member(), member({ id: 'order-2', role: 'leader' }), dead];
    const elected = { leader: { id: 'order-2', term: 5 }, replicas };
    const back = member({ id: 'order-3', lastLogIndex: 12, commitIndex: 12 });

    expect(
      reportedEvents(
        withReplica(dead),
        withReplica(dead, { leader: null }),
        withReplica(dead, elected),
        withReplica(back, elected),
        withReplica({ ...back, lastLogIndex: 19 }, elected),
        withReplica({ ...back, lastLogIndex: 20 }, elected),
        withReplica({ ...back, lastLogIndex: 19 }, elected),
        withReplica({ ...back, lastLogIndex: 20 }, elected),
      ),
    ).toEqual([
      'order-3 is down: it refuses connections.',
      'frontend-1 knows no leader: its orders wait.',
      'order-2 leads in term 5.',
      'order-3 is back, 8 entries behind.',
      'order-3 has caught up to entry 20.',
    ]);
  });

  it('reports a member once when it stays unresponsive, and again when it returns', () => {
    const silent = withReplica(unresponsive('order-1', 'silent'));

    expect(reportedEvents(silent, view(), silent)).toEqual([]);
    expect(reportedEvents(silent, silent, silent, view())).toEqual([
      'order-1 does not respond: it is paused, partitioned from this frontend, or failing.',
      'order-1 is back.',
    ]);
  });

  it('reports that a dead member is back even if its first status request times out', () => {
    const gone = withReplica(unresponsive('order-1', 'gone'));
    const silent = withReplica(unresponsive('order-1', 'silent'));

    expect(reportedEvents(gone, silent, view())).toEqual([
      'order-1 is down: it refuses connections.',
      'order-1 is back.',
    ]);
  });

  it("reports a member's death only once, even if refused connections alternate with timeouts", () => {
    const gone = withReplica(unresponsive('order-1', 'gone'));
    const silent = withReplica(unresponsive('order-1', 'silent'));

    expect(reportedEvents(gone, silent, gone, silent, silent, gone)).toEqual([
      'order-1 is down: it refuses connections.',
    ]);
  });

  it('reports a member that is missing from the start, and later its return', () => {
    const story = new ClusterStory();
    const gone = withReplica(unresponsive('order-1', 'gone'));

    expect(story.next(gone).map(({ text }) => text)).toEqual([
      'Watching through frontend-1. order-3 leads in term 4.',
      'order-1 is down: it refuses connections.',
    ]);
    expect(story.next(view())).toMatchObject([
      { text: 'order-1 is back.' },
      { text: 'order-1 has caught up to entry 20.' },
    ]);
  });

  it('does not report a restarting member as caught up before it has opened its log', () => {
    const gone = withReplica(unresponsive('order-1', 'gone'));
    const starting = withReplica(member({ role: 'stopped', term: 0, lastLogIndex: 0, commitIndex: 0, leader: null }));
    const behind = withReplica(member({ lastLogIndex: 12, commitIndex: 12 }));

    expect(reportedEvents(gone, starting, behind)).toEqual([
      'order-1 is down: it refuses connections.',
      'order-1 is back.',
    ]);
    expect(reportedEvents(gone, behind, starting, view())).toContain('order-1 has caught up to entry 20.');
    expect(reportedEvents(gone, behind, starting)).not.toContain('order-1 has caught up to entry 0.');
  });

  describe('if the others have committed 370 entries without order-1', () => {
    const at = (index: number) => ({ lastLogIndex: index, commitIndex: index });
    const ahead = (first: MemberView): ClusterView =>
      view({
        replicas: [first, member({ id: 'order-2', ...at(390) }), member({ id: 'order-3', role: 'leader', ...at(390) })],
      });
    const gone = ahead(unresponsive('order-1', 'gone'));
    const silent = ahead(unresponsive('order-1', 'silent'));
    const starting = ahead(member({ role: 'stopped', ...at(0) }));
    const behind = ahead(member(at(20)));
    const level = ahead(member(at(390)));
    const catchUps = (...views: ClusterView[]) => reportedEvents(...views).filter((text) => text.includes('caught up'));

    it.each<[string, ClusterView[]]>([
      ['restarts and catches up between two polls', [gone, level]],
      ['responds before it has opened its log', [gone, starting, level]],
      ['is seen behind after its restart', [gone, behind, level]],
      ['misses a poll while it catches up', [gone, behind, silent, level]],
      ['was paused', [silent, silent, level]],
      ['was partitioned from the replicas, but not from the frontend', [behind, behind, level]],
    ])('reports once that it has caught up if it %s', (_case, views) => {
      expect(catchUps(...views.slice(0, -1))).toEqual([]);
      expect(catchUps(...views, level)).toEqual(['order-1 has caught up to entry 390.']);
    });

    it('does not report that it has caught up while the replicas with those entries are down', () => {
      const alone = view({ replicas: [member(), unresponsive('order-2', 'gone'), unresponsive('order-3', 'gone')] });

      expect(catchUps(gone, behind, alone)).toEqual([]);
    });
  });

  it('reports that an unresponsive process died, and nothing more while it stays dead', () => {
    const silent = withReplica(unresponsive('order-1', 'silent'));
    const gone = withReplica(unresponsive('order-1', 'gone'));

    expect(reportedEvents(silent, silent, gone, gone)).toEqual([
      'order-1 does not respond: it is paused, partitioned from this frontend, or failing.',
      'order-1 is down: it refuses connections.',
    ]);
  });

  it('reports members that join, are promoted and leave', () => {
    const { replicas } = view();
    const learner = member({ id: 'order-4', kind: 'learner' });
    const grown = view({ replicas: [...replicas, learner] });
    const promoted = view({ replicas: [...replicas, { ...learner, kind: 'voter' }] });

    expect(reportedEvents(grown, promoted, view())).toEqual([
      'order-4 has joined as a learner.',
      'order-4 is a voter now.',
      'order-4 is no longer a member.',
    ]);
  });

  it('reports a member whose disk is full, and a member that starts an election', () => {
    const full = withReplica(member({ isDiskFull: true }));
    const candidate = withReplica(member({ role: 'candidate', term: 5, leader: null }));

    expect(reportedEvents(full, view(), candidate)).toEqual([
      'The disk of order-1 is full.',
      'The disk of order-1 has space again.',
      'order-1 starts an election in term 5.',
    ]);
  });

  it('reports that the cache lost and regained its lease, and that a restart of the catalog service emptied it', () => {
    const lost = view({ cache: cache({ isLeaseInForce: false, leaseRemainingMs: 0 }) });
    const restarted = view({ cache: cache({ epoch: 4 }) });

    expect(reportedEvents(lost, restarted)).toEqual([
      'The cache has lost its lease: it serves nothing until the catalog renews it.',
      'The catalog restarted or failed over (epoch 4), so the cache was cleared.',
      'The cache has a lease again.',
    ]);
  });

  it('detects a restart of the catalog service even if the cache was disconnected in between', () => {
    const none = view({ cache: cache({ isLeaseInForce: false, leaseRemainingMs: 0, epoch: null }) });
    const restarted = view({ cache: cache({ epoch: 4 }) });

    expect(reportedEvents(none, restarted)).toContain(
      'The catalog restarted or failed over (epoch 4), so the cache was cleared.',
    );
  });
});

describe('entriesBehind', () => {
  it("counts the entries that a member lacks up to the group's highest commit index, and 0 for a dead member", () => {
    const ahead = member({ id: 'order-3', lastLogIndex: 25, commitIndex: 22 });

    expect(entriesBehind(member({ lastLogIndex: 20 }), [ahead])).toBe(2);
    expect(entriesBehind(ahead, [member()])).toBe(0);
    expect(entriesBehind(unresponsive('order-1', 'gone'), [ahead])).toBe(0);
  });
});
