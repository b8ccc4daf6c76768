import { describe, expect, it, jest } from '@jest/globals';
import type { CachePublisher } from '@quorumkit/cache';
import type { Election } from '@quorumkit/leader';
import { ImmediateCatalog } from '../testing/immediate-catalog.js';
import { CatalogEpoch } from './catalog-epoch.js';
import { CatalogLeadership } from './catalog-leadership.js';
import { CatalogOpening } from './catalog-opening.js';
import { LoggedLeases } from './logged-leases.js';
import { StoredSettings } from './stored-settings.js';

/**
 * A catalog whose leadership the test controls, on a log that applies entries immediately. `openings` records each call
 * of `CachePublisher.openRecorded`, with which the catalog starts to grant cache leases.
 */
function catalog({ hasStandbys }: { hasStandbys: boolean }) {
  const { machine, log } = new ImmediateCatalog();
  const openings: { epoch: number; unrecordedMs: number | undefined }[] = [];
  const publisher = {
    get epoch() {
      return openings.at(-1)?.epoch;
    },
    openRecorded: async (epoch: number, _: unknown, { unrecordedMs }: { unrecordedMs?: number }) =>
      void openings.push({ epoch, unrecordedMs }),
  } as unknown as CachePublisher;
  const epoch = new CatalogEpoch();
  const stock = { read: async () => [{ name: 'tux', quantity: 1, priceCents: 100 }] };
  const settings = new StoredSettings(machine, log, { set: {}, recorded: {} });
  const opening = new CatalogOpening(machine, log, publisher, new LoggedLeases(machine, log), epoch, stock, settings);
  const leadership = new CatalogLeadership(epoch, {} as Election, hasStandbys);
  return { epoch, leadership, opening, openings, publisher };
}

const inTerm = (term: number) => [{ group: 'catalog', term }, new AbortController().signal] as const;

describe('the epoch (cache generation number) of a catalog replica that becomes the leader again', () => {
  it('changes if another catalog replica may have been the leader in the meantime', async () => {
    const { epoch, leadership, opening, openings } = catalog({ hasStandbys: true });
    await opening.open(...inTerm(2));

    leadership.leave();
    const meanwhile = epoch.current;
    await opening.open(...inTerm(4));

    expect(meanwhile).toBeUndefined();
    expect(epoch.current).toBe(4);
    expect(openings).toEqual([
      { epoch: 2, unrecordedMs: 0 },
      { epoch: 4, unrecordedMs: undefined },
    ]);
  });

  it('is unchanged when a leadership transfer fails and the term continues', async () => {
    const { epoch, leadership, opening, openings } = catalog({ hasStandbys: true });
    await opening.open(...inTerm(2));

    leadership.leave();
    await opening.open(...inTerm(2));

    expect(epoch.current).toBe(2);
    expect(openings).toHaveLength(1);
  });

  it('is unchanged when the catalog has no standby replicas, so that the caches keep their entries', async () => {
    const { epoch, leadership, opening, openings } = catalog({ hasStandbys: false });
    await opening.open(...inTerm(2));

    leadership.leave();
    await opening.open(...inTerm(4));

    expect(epoch.current).toBe(2);
    expect(openings).toHaveLength(1);
  });
});

describe('a catalog replica that steps down before it has opened', () => {
  it('grants no leases in the old term when it has finally read the initial stock', async () => {
    const { epoch, leadership, opening, openings } = catalog({ hasStandbys: true });
    const term = new AbortController();
    const late = opening.open({ group: 'catalog', term: 2 }, term.signal);

    term.abort();
    leadership.leave();
    await Promise.allSettled([late]);
    await opening.open(...inTerm(4));

    expect(epoch.current).toBe(4);
    expect(openings).toEqual([{ epoch: 4, unrecordedMs: 0 }]);
  });

  it('does not keep the old term as its epoch when it has finally recorded the lease duration', async () => {
    const { epoch, leadership, opening, publisher } = catalog({ hasStandbys: true });
    const term = new AbortController();
    jest.spyOn(publisher, 'openRecorded').mockImplementationOnce(async () => {
      term.abort();
      leadership.leave();
    });

    await Promise.allSettled([opening.open({ group: 'catalog', term: 2 }, term.signal)]);
    await opening.open(...inTerm(4));

    expect(epoch.current).toBe(4);
  });
});
