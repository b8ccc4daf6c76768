import { existsSync } from 'node:fs';
import {
  catalogFields,
  catalogsOf,
  ClusterSecretError,
  commonFields,
  ConfigError,
  type Environment,
  loadClusterSecret,
  localReplicas,
  members,
  type MemberSetting,
  readConfig,
} from '@toystore/service';
import type { LabCommand } from '../control/lab-command.js';
import { correctToy } from '../corrections/correct-toy.js';
import { LabError } from '../lab-error.js';
import { type ExportReport, exportRunningStore } from '../moving/export-store.js';
import { findFrontends, type FoundFrontends, hostsWithoutFrontend } from '../observation/find-frontends.js';
import { withFrontendAvailability } from '../observation/frontend-availability.js';
import { observeService } from '../observation/observe-service.js';
import {
  type ServicePeer,
  ServicePeers,
  signedTransports,
  type TransportFactory,
} from '../observation/service-peers.js';
import { otherStoreLines } from '../observation/other-stores.js';
import { rejectionLines, unreachableLines } from '../observation/rejection.js';
import { findDifferences, prevailingCurrency, querySettings } from '../observation/shop-settings.js';
import { withFindings } from '../observation/status-findings.js';
import { reportStatus, type ServiceStatus, type StatusReport } from '../observation/status-report.js';
import type { ServiceKind, ServiceSpec } from '../topology/store-topology.js';
import { exportToys, importToys } from '../toys/toy-list-transfer.js';
import { takeSnapshot } from '../verification/take-snapshot.js';
import type { VerifyReport } from '../verification/verify-report.js';
import { type VerifyOptions, verifyStore } from '../verification/verify-store.js';

const { clusterSecret, clusterSecretFile } = commonFields({});
const schema = {
  clusterSecret,
  clusterSecretFile,
  ...catalogFields(),
  members: members('MEMBERS', { default: localReplicas }),
};

type Settings = ReturnType<typeof readConfig<typeof schema>>;

/**
 * Runs a command against a store whose processes were started individually, possibly on other machines. It calls the
 * order replicas and catalogs that the environment names. Commands that require the lab to be the parent process are
 * rejected.
 */
export async function runOnMembers(
  environment: Environment,
  command: LabCommand,
  warn?: (message: string) => void,
): Promise<unknown> {
  await using store = await MemberStore.open(environment, warn).catch((cause: unknown) => {
    if (!(cause instanceof ConfigError || cause instanceof ClusterSecretError)) throw cause;
    throw new LabError('invalid-command', `${cause.message}\nCheck the file that --env names.`, { cause });
  });
  switch (command.kind) {
    case 'status':
      return await store.condition();
    case 'verify':
      return await store.verify(command);
    case 'export':
      if (command.down) throw onlyForParent('export --down');
      return await store.export(command.file, (await store.currency()) ?? environment['CURRENCY']);
    case 'import-toys':
    case 'import-toys-with-options': {
      const { list, apply, encoding, listOptions } = command;
      const report = await importToys(() => store.leading('catalog'), {
        list: Buffer.from(list, 'base64'),
        apply,
        encoding,
        listOptions,
      });
      return { ...report, currency: (await store.currency()) ?? environment['CURRENCY'] };
    }
    case 'export-toys':
      return await exportToys(() => store.leading('catalog'));
    case 'correct-toy':
      return await correctToy(() => store.leading('catalog'), command.correction);
    default:
      throw onlyForParent(command.kind);
  }
}

/** Throws if a process has rejected the lab's requests, because waiting or retrying cannot help then. */
function requireAccepted(services: readonly ServiceStatus[]): void {
  const rejections = rejectionLines(services);
  if (rejections.length === 0) return;
  throw new LabError('rejected', [...rejections, ...unreachableLines(services), 'Nothing was changed.'].join('\n'));
}

function onlyForParent(command: string): LabError {
  return new LabError(
    'not-available',
    `${command} works only on local processes that npm start has started. Nothing was changed. Manage other processes with the tool that started them, such as systemctl or docker.`,
  );
}

class MemberStore {
  private readonly peers: ServicePeers;

  private constructor(
    private readonly specs: readonly ServiceSpec[],
    private readonly transports: TransportFactory,
  ) {
    this.peers = new ServicePeers(specs, transports);
  }

  static async open(environment: Environment, warn?: (message: string) => void): Promise<MemberStore> {
    const settings = readConfig(schema, environment);
    const secret = await secretIn(settings, warn);
    const specs = [...specsOf('catalog', catalogsOf(settings)), ...specsOf('order', settings.members)];
    return new MemberStore(specs, signedTransports(secret));
  }

  async verify(options: VerifyOptions): Promise<VerifyReport> {
    requireAccepted((await this.status()).services);
    const report = await verifyStore(() => takeSnapshot(this.members), options);
    // Members of different stores would otherwise only seem to lag.
    const detail = report.ok ? '' : otherStoreLines((await this.status()).services).join(' ');
    if (detail === '') return report;
    return { ...report, violations: [...report.violations, { invariant: 'replicas-agree', subject: 'store', detail }] };
  }

  get members(): Parameters<typeof takeSnapshot>[0] {
    const catalogs = this.ofKind('catalog');
    return {
      catalog: catalogs[0],
      ...(catalogs.length > 1 && { catalogs }),
      replicas: this.ofKind('order'),
    };
  }

  /** A process that does not respond is `silent`: it may be dead, partitioned or busy. */
  async status(): Promise<StatusReport> {
    const rows = this.specs.map(async (spec) => {
      const observation = await observeService(this.peers.peer(spec.name));
      const state = observation.rejection !== undefined ? 'rejected' : observation.term === null ? 'silent' : 'running';
      return { supervised: { name: spec.name, pid: null, state, spec }, observation } as const;
    });
    return reportStatus(await Promise.all(rows));
  }

  async condition(): Promise<StatusReport> {
    const status = await this.status();
    const [report, { frontends, settings }] = await Promise.all([
      withFindings(status, (name) => this.peers.peer(name)),
      this.survey(status),
    ]);
    const hosts = await hostsWithoutFrontend(status.services, frontends ?? []);
    return withFrontendAvailability({
      ...report,
      ...(frontends && { frontends }),
      ...(hosts.length > 0 && { hostsWithoutFrontend: hosts }),
      ...findDifferences(settings),
    });
  }

  /** The currency of the running processes. It is undefined if none of them has reported it. */
  async currency(): Promise<string | undefined> {
    return prevailingCurrency((await this.survey(await this.status())).settings);
  }

  async leading(kind: 'order' | 'catalog'): Promise<ServicePeer> {
    const { leader, catalogLeader, services } = await this.status();
    const name = kind === 'order' ? leader : catalogLeader;
    if (name !== null) return this.peers.peer(name);
    const group = services.filter((service) => service.kind === kind);
    requireAccepted(group);
    const finding = `No reachable ${kind === 'order' ? 'order replica' : 'catalog'} is the leader.`;
    throw new LabError('no-leader', [finding, ...unreachableLines(group), 'Nothing was changed.'].join('\n'));
  }

  export(file: string, currency: string | undefined): Promise<ExportReport> {
    return exportRunningStore(
      {
        services: async () => (await this.status()).services,
        peer: (name) => this.peers.peer(name),
        leader: (kind) => this.leading(kind),
        currency,
      },
      file,
    );
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.peers.close();
  }

  /** Finds the frontends, and queries their settings and those of the catalogs. */
  private async survey(status: StatusReport): Promise<FoundFrontends> {
    const running = status.services.filter(({ kind, state }) => kind === 'catalog' && state === 'running');
    const catalogs = await querySettings(running.map(({ name }) => this.peers.peer(name)));
    const { frontends, settings } = await findFrontends(status, catalogs, this.transports);
    return { frontends, settings: new Map([...catalogs, ...settings]) };
  }

  private ofKind(kind: ServiceKind): readonly ServicePeer[] {
    return this.specs.filter((spec) => spec.kind === kind).map(({ name }) => this.peers.peer(name));
  }
}

/**
 * Returns the cluster secret. A missing secret file is not created, because no running process would know the new
 * secret.
 */
async function secretIn(
  { clusterSecret: secret, clusterSecretFile: file }: Settings,
  warn?: (message: string) => void,
): Promise<string> {
  if (secret !== undefined) return secret;
  const missing =
    file === undefined
      ? 'Neither CLUSTER_SECRET nor CLUSTER_SECRET_FILE is set'
      : existsSync(file)
        ? undefined
        : `CLUSTER_SECRET_FILE names ${file}, which does not exist`;
  if (missing === undefined) return loadClusterSecret({ secret, file: file as string, ...(warn && { warn }) });
  throw new LabError(
    'invalid-command',
    `${missing}, and the processes reject requests without the secret. No request was sent. Set the secret in the file that --env names.`,
  );
}

/** Describes processes that the lab did not start. It knows their URLs, but not their folders. */
function specsOf(kind: ServiceKind, found: readonly MemberSetting[]): readonly ServiceSpec[] {
  return found.map(({ id, url }) => ({
    name: id,
    kind,
    nodeId: id,
    url,
    internalUrl: url,
    entry: '',
    dataDir: '',
    // MEMBERS only signals to observeService that the group has several members.
    env: (found.length > 1 ? { MEMBERS: url } : {}) as Record<string, string>,
  }));
}
