import { setTimeout as sleep } from 'node:timers/promises';
import type { ToyCorrection, ToyCorrectionReport, ToyImportReport } from '@toystore/contracts';
import { correctToy } from '../corrections/correct-toy.js';
import { LabError } from '../lab-error.js';
import { type ExportReport, exportRunningStore } from '../moving/export-store.js';
import type { Cut } from '../network/link-table.js';
import { explainAt, requireProductName, type ExplainReport } from '../observation/explain-product.js';
import { queryFailedChecks } from '../observation/failed-checks.js';
import { frontendCondition, withFrontendAvailability } from '../observation/frontend-availability.js';
import { observeService } from '../observation/observe-service.js';
import type { ServicePeers } from '../observation/service-peers.js';
import { findDifferences, querySettings } from '../observation/shop-settings.js';
import { withFindings } from '../observation/status-findings.js';
import { reportStatus, unobserved, type StatusReport } from '../observation/status-report.js';
import { currencyOf } from '../observation/store-currency.js';
import type { SupervisedService } from '../supervision/supervisor.js';
import { exportToys, importToys, type ToyExport, type ToyImport } from '../toys/toy-list-transfer.js';
import type { StoreMembers } from '../verification/take-snapshot.js';
import { takeSnapshot } from '../verification/take-snapshot.js';
import type { VerifyReport } from '../verification/verify-report.js';
import { verifyStore, type VerifyOptions } from '../verification/verify-store.js';

/** How long a lab command whose target is `leader` waits for a leader to be elected. */
const leaderWaitMs = 3_000;
const leaderPollMs = 100;

/** The operations on a store on this machine that only send requests to its processes, and so need no supervisor. */
export abstract class RunningStore {
  constructor(protected readonly peers: ServicePeers) {}

  /** Every process with its pid and state. No process is queried. */
  abstract get services(): readonly SupervisedService[];

  /** The active partitions, oldest first. */
  abstract get cuts(): readonly Cut[];

  /** Queries the state of every process. This takes up to two seconds if one does not respond. */
  async status(): Promise<StatusReport> {
    const processes = this.services;
    return reportStatus(
      await Promise.all(
        processes.map(async (supervised) => ({
          supervised,
          // A dead or paused process cannot respond, so a query would only wait for its deadline.
          observation:
            supervised.state === 'running' ? await observeService(this.peers.peer(supervised.name)) : unobserved,
        })),
      ),
      this.cuts,
    );
  }

  /**
   * Like {@link status}, but also reports why orders are being rejected, if they are, and which settings differ. This
   * makes the order leader probe the catalog.
   */
  async condition(): Promise<StatusReport> {
    const configured = this.services.filter(({ spec, state }) => spec.kind !== 'order' && state === 'running');
    const [report, settings] = await Promise.all([
      this.status().then((status) => withFindings(status, (name) => this.peers.peer(name))),
      querySettings(configured.map(({ name }) => this.peers.peer(name))),
    ]);
    const services = await Promise.all(
      report.services.map(async (row) =>
        row.kind === 'frontend' && row.state === 'running'
          ? { ...row, ...frontendCondition(await queryFailedChecks(this.peers.peer(row.name))) }
          : row,
      ),
    );
    return withFrontendAvailability({ ...report, services, ...findDifferences(settings) });
  }

  /**
   * Reports the state of a product in every frontend's cache, and how a request for it would be served now. It has no
   * side effects.
   */
  async explain(product: string): Promise<ExplainReport> {
    const name = requireProductName(product);
    const frontends = this.services.filter(({ spec }) => spec.kind === 'frontend');
    return {
      product: name,
      frontends: await Promise.all(
        frontends.map((supervised) => explainAt(supervised, this.peers.peer(supervised.name), name)),
      ),
    };
  }

  /**
   * Adds the new toys of a list and updates the prices from it. Existing stock is unchanged, and no toy is removed.
   * Rejects with `invalid-command` if the list is invalid.
   */
  async importToys(toys: ToyImport): Promise<ToyImportReport> {
    return importToys(async () => this.peers.peer(await this.leadingCatalog()), toys);
  }

  /** Exports the toys as a list that `importToys` accepts. */
  async exportToys(): Promise<ToyExport> {
    return exportToys(async () => this.peers.peer(await this.leadingCatalog()));
  }

  /** Sets the stock or price of a toy, or removes it. Idempotent by `key`. Retries through a catalog failover. */
  correctToy(correction: ToyCorrection): Promise<ToyCorrectionReport> {
    return correctToy(async () => this.peers.peer(await this.leadingCatalog()), correction);
  }

  /** The ISO 4217 code of the prices; undefined while no frontend responds. */
  currency(): Promise<string | undefined> {
    return currencyOf(this.services, this.peers);
  }

  /** Waits until the store is idle, then checks every invariant on the replicas and the catalog. */
  verify(options: VerifyOptions = {}): Promise<VerifyReport> {
    return verifyStore(() => takeSnapshot(this.members()), options);
  }

  /** Writes the orders, idempotency keys and stock to a file. Orders are paused briefly. */
  async export(file: string): Promise<ExportReport> {
    return this.writeExport(file, await this.currency());
  }

  protected writeExport(file: string, currency: string | undefined): Promise<ExportReport> {
    return exportRunningStore(
      {
        services: async () => (await this.status()).services,
        peer: (name) => this.peers.peer(name),
        leader: async (kind) =>
          this.peers.peer(await (kind === 'order' ? this.leaderFor('leader') : this.leadingCatalog())),
        currency,
      },
      file,
    );
  }

  protected async resolve(name: string): Promise<string> {
    if (name !== 'leader' && name !== 'catalog-leader') return name;
    return this.leaderFor(name, 'Name a process instead, or check the store');
  }

  private async leaderFor(name: 'leader' | 'catalog-leader', advice = 'Find the cause'): Promise<string> {
    const deadline = performance.now() + leaderWaitMs;
    for (;;) {
      const status = await this.status();
      const leader = name === 'leader' ? status.leader : status.catalogLeader;
      if (leader !== null) return leader;
      if (performance.now() >= deadline)
        throw new LabError(
          'no-leader',
          `No ${name === 'leader' ? 'order replica' : 'catalog'} became the leader within ${leaderWaitMs / 1000} s. ${advice}: npm run lab -- status`,
        );
      await sleep(leaderPollMs);
    }
  }

  /**
   * Returns the name of the leading catalog. A single catalog is returned whatever its state, because the error from
   * calling it is more informative than "no leader".
   */
  private async leadingCatalog(): Promise<string> {
    const [sole, ...others] = this.catalogs;
    return sole !== undefined && others.length === 0 ? sole.name : this.leaderFor('catalog-leader');
  }

  protected get catalogs(): readonly SupervisedService[] {
    return this.services.filter(({ spec }) => spec.kind === 'catalog');
  }

  protected members(): StoreMembers {
    const services = this.services;
    const running = services.filter(({ state }) => state === 'running');
    const catalogCount = this.catalogs.length;
    const isCopy = (kind: string): boolean => kind === 'order' || (kind === 'catalog' && catalogCount > 1);
    const unchecked = services.flatMap(({ name, state, spec }) =>
      isCopy(spec.kind) && state !== 'running' ? [{ name, state }] : [],
    );
    const ofKind = (kind: string) =>
      running.filter(({ spec }) => spec.kind === kind).map(({ name }) => this.peers.peer(name));
    const catalogs = ofKind('catalog');
    return { catalog: catalogs[0], ...(catalogCount > 1 && { catalogs }), replicas: ofKind('order'), unchecked };
  }
}
