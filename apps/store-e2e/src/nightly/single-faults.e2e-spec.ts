import { describe, it } from '@jest/globals';
import { type ChaosCase, expectToSurvive } from '../chaos-run.js';

// Each test here repeats a single kind of fault. The chaos tests outside `nightly/` mix several kinds.
describe('a store whose processes are killed or paused under load', () => {
  it.each<ChaosCase>([
    { title: 'kill -9 of the leader', victims: ['leader'], pauseShare: 0, seed: 11 },
    { title: 'kill -9 of a follower', victims: ['follower'], pauseShare: 0, seed: 12 },
    { title: 'kill -9 of the catalog', victims: ['catalog'], pauseShare: 0, seed: 13 },
    { title: 'kill -9 of all order replicas together', victims: ['all-orders'], pauseShare: 0, seed: 14 },
    { title: 'kill -9 of the frontend', victims: ['frontend'], pauseShare: 0, seed: 15 },
    { title: 'leader and catalog paused (SIGSTOP)', victims: ['leader', 'catalog'], pauseShare: 1, seed: 16 },
    { title: 'the leader of three catalogs killed', catalogs: 3, victims: ['catalog'], pauseShare: 0, seed: 31 },
    { title: 'the leader of three catalogs paused', catalogs: 3, victims: ['catalog'], pauseShare: 1, seed: 32 },
  ])(
    'loses no acknowledged order, duplicates no order and shows no stale stock with the fault: $title',
    async (each) => {
      await expectToSurvive(each);
    },
    300_000,
  );
});
