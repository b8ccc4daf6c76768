import { describe, expect, it } from '@jest/globals';
import { faultKinds, killPoints } from '@toystore/contracts';
import { generateFaults, type Fault, victims, withoutPauses } from './fault-plan.js';
import { Prng } from '@toystore/simulate/world/prng';

const mix = { meanGapMs: 2000, victims: ['leader', 'follower', 'catalog'], pauseShare: 0.25, cutShare: 0.25 } as const;

function first(count: number, seed: number, over: Partial<Parameters<typeof generateFaults>[1]> = {}): Fault[] {
  const faults = generateFaults(Prng.fromState(seed), { ...mix, ...over });
  return Array.from({ length: count }, () => faults.next().value);
}

describe('withoutPauses, which removes process pauses from a fault mix', () => {
  it('keeps the proportions of the other faults', () => {
    expect(withoutPauses({ ...mix, pauseShare: 0.5 })).toMatchObject({ pauseShare: 0, cutShare: 0.5, sufferShare: 0 });
  });

  it('generates only kills if the mix consisted only of pauses', () => {
    const faults = first(20, 1, withoutPauses({ ...mix, pauseShare: 1, cutShare: 0 }));

    expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(['kill']));
  });
});

describe('generateFaults', () => {
  it('generates the same faults for the same seed, and different faults for another seed', () => {
    expect(first(50, 7)).toEqual(first(50, 7));
    expect(first(50, 7)).not.toEqual(first(50, 8));
  });

  it('generates faults in the configured proportions', () => {
    const faults = first(4000, 1);
    const shareOf = (wanted: Fault['kind']): number =>
      faults.filter(({ kind }) => kind === wanted).length / faults.length;

    const mean = faults.reduce((sum, { gapMs }) => sum + gapMs, 0) / faults.length;
    expect(mean).toBeGreaterThan(1900);
    expect(mean).toBeLessThan(2100);
    expect(new Set(faults.map(({ victim }) => victim))).toEqual(new Set(mix.victims));
    expect(shareOf('pause')).toBeCloseTo(0.25, 1);
    expect(shareOf('cut')).toBeCloseTo(0.25, 1);
  });

  it('keeps a killed process down for at most 2 s, and a paused or partitioned one for 0.5 to 10 s', () => {
    for (const { kind, downMs } of first(4000, 2)) {
      expect(downMs).toBeGreaterThanOrEqual(kind === 'kill' ? 300 : 500);
      expect(downMs).toBeLessThanOrEqual(kind === 'kill' ? 2_000 : 10_000);
    }
  });

  it('picks only crash points (such as before a disk sync) that the target can reach, and none for frontends and the database server', () => {
    const faults = first(4000, 4, { victims, pauseShare: 0, cutShare: 0, sufferShare: 1 });
    const processFaults = faults.flatMap((fault) => (fault.kind === 'suffer' ? [fault] : []));

    const onlyKilled = faults.filter(({ victim }) => victim === 'frontend' || victim === 'server');
    expect(onlyKilled.every(({ kind }) => kind === 'kill')).toBe(true);
    expect(new Set(processFaults.flatMap(({ ailment }) => ailment.map(({ kind }) => kind)))).toEqual(
      new Set(faultKinds),
    );
    const pointsOf = (leads: boolean) =>
      new Set(
        processFaults
          .filter(({ victim }) => (victim === 'leader') === leads)
          .flatMap(({ ailment }) => ailment.flatMap((fault) => (fault.kind === 'kill' ? [fault.at] : []))),
      );
    expect(pointsOf(true)).toEqual(new Set(killPoints));
    expect(pointsOf(false)).toEqual(new Set(['before-sync']));
  });

  it('never partitions the catalog or the frontends from their own service, and simulates refused connections only in two-way partitions', () => {
    const cuts = first(4000, 3, { victims, cutShare: 0.75 }).flatMap((fault) => (fault.kind === 'cut' ? [fault] : []));

    expect(cuts.filter(({ victim, from }) => victim === 'catalog' && from === 'catalog')).toEqual([]);
    expect(cuts.filter(({ victim, from }) => victim === 'frontend' && from === 'frontends')).toEqual([]);
    expect(cuts.filter(({ loss, refuse }) => refuse && loss !== 'both-ways')).toEqual([]);
    expect(new Set(cuts.map(({ loss, refuse }) => `${loss} ${refuse}`))).toEqual(
      new Set(['both-ways true', 'both-ways false', 'from-victim false', 'to-victim false']),
    );
  });
});
