import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { type DynamicModule, type MiddlewareConsumer, Module, type NestModule, type Provider } from '@nestjs/common';
import {
  APP_FILTER,
  ApplicationConfig,
  DiscoveryModule,
  DiscoveryService,
  MetadataScanner,
  ModulesContainer,
} from '@nestjs/core';
import { InvalidOptionsError } from '../primitives/errors/leader-errors.js';
import { continueTrace } from '../primitives/tracing.js';
import { DurableFences } from './fencing/durable-fences.js';
import { groupFenceStoreToken } from './fencing/fence-store-token.js';
import type { FenceStore } from './fencing/fence-store.js';
import { FenceMemory } from './fencing/fence-memory.js';
import { SharedFences } from './fencing/shared-fences.js';
import { LeaderHealthIndicator } from './monitoring/leader-health.js';
import { FirstDestroyedModule } from './hosting/first-destroyed.module.js';
import type { HostedGroup } from './hosting/hosted-group.js';
import { LaterModules } from './hosting/later-modules.js';
import { LeaderGroups, leaderOptionsToken } from './hosting/leader-groups.js';
import { CallVerification } from './http/call-verification.js';
import { forwardedRoutes } from './http/forwarded-routes.js';
import { ApplicationLeaderErrorFilter } from './http/leader-error.filter.js';
import { forwardToLeader } from './http/leader-forwarding.js';
import { LeaderController } from './http/leader.controller.js';
import { MemberRoutes } from './http/member-routes.js';
import { MisroutedRequests } from './http/misrouted-requests.js';
import { OwnListener } from './http/own-listener.js';
import { PeerMessagesController } from './http/peer-messages.controller.js';
import { ProcessSockets } from './http/process-sockets.js';
import { VerifiedCalls } from './http/verified-calls.js';
import { perUriVersion } from './http/versioned-routes.js';
import type { ForwardingMember } from './http/route-to-leader.js';
import {
  type LeaderModuleAsyncOptions,
  type LeaderModuleOptions,
  type SoleGroupOptions,
  soleGroupName,
  withGroups,
} from './leader-module-options.js';
import { LeaderJobs } from '../jobs/nest/leader-jobs.js';
import { electionToken, membershipToken, replicatedLogToken } from './tokens.js';

/**
 * Runs this process's member of each group, from application startup to shutdown. Import it once, in the root module.
 * The application can use Express, Fastify or no HTTP server.
 *
 * If several groups are configured, the package's decorators take the group's name as their first argument, as in
 * `@LeaderCron('mail', '0 3 * * *')`.
 *
 * The module reads these environment variables. If you also set the corresponding option, the option takes precedence.
 *
 * - `LEADER_MEMBERS` (`members`): the member list, such as `a=http://10.0.0.1:3000,b=http://10.0.0.2:3000`.
 * - `LEADER_NODE_ID` (`nodeId`): the id of this member.
 * - `LEADER_DATA_DIR` (`dataDir`): the directory of this member's log.
 * - `LEADER_URL` (`members`): this instance's address on PostgreSQL or etcd.
 * - `LEADER_SECRET` (`auth`): the shared secret, of 16–512 visible ASCII characters.
 * - `LEADER_SECOND_SECRET` (`auth`): a second secret that is accepted during a rotation.
 * - `LEADER_REPLACE_SECRET` (`replaceSecret`): `true` to start although the previous secret is lost.
 * - `LEADER_PAUSE_JOBS` (`pauseJobs`): `true` to start with all jobs paused.
 * - `LEADER_OBSERVER` (`observer`): `true` if this process is a script and not a member.
 *
 * The module adds the following routes to the application's own port. They can read the log, and change the state, the
 * jobs, the leader and the membership. Unless `LEADER_SECRET` or `auth` is set, a group whose members call each other
 * (see the `auth` option) does not start, and any other group serves only its status and fitness. In a public
 * application, also block `/leader` and `/raft` at the public proxy.
 * Alternatively, put this module and the routes with `@ForwardToLeader` into a separate internal application.
 *
 * - `GET /leader/status`, `/leader/fitness`, `/leader/members`, `/leader/log` and `/leader/snapshot-part`
 * - `POST /leader/nominations`, `/leader/hints`, `/leader/measurements`, `/leader/transfers` and `/leader/members`
 * - `POST /leader/read-index`, `/leader/proposals`, `/leader/reports`, `/leader/job-requests` and
 *   `/leader/service-calls`
 * - `POST /raft/:group/messages`, and `Upgrade` requests to `/raft/:group/stream`
 *
 * A global route prefix must apply to both `leader` and `raft`, or to neither. The routes do not appear in an OpenAPI
 * document.
 *
 * With a running OpenTelemetry SDK, the package creates these spans, each with the attribute `leader.group`:
 *
 * - `job <name>`: one attempt. Its other attributes are `leader.job.name`, `leader.job.id`, `leader.job.due_at` and
 *   `leader.job.attempt`.
 * - `forward <group>`: a forwarded request. Its other attributes are `leader.id`, `http.request.method` and
 *   `http.response.status_code`.
 * - `propose <group>`: a command, until it is applied. Its other attributes are `leader.index`, `leader.term` and
 *   `leader.replayed`.
 *
 * The trace context is propagated to the leader. A scheduled attempt starts a new trace. A manually requested run stays
 * in the caller's trace, so its trace headers are stored in the log. Baggage is never stored.
 *
 * Background work, such as heartbeats and the engines' queries, creates no spans. If your sampler ignores the parent
 * span, exclude `/leader/` and `/raft/` with the HTTP instrumentation's `ignoreIncomingRequestHook`.
 *
 * @example
 * ```ts
 * @Module({ imports: [LeaderModule.forRoot({ isGlobal: true })] })
 * class AppModule {}
 * ```
 */
@Module({})
export class LeaderModule implements NestModule {
  constructor(
    private readonly groups: LeaderGroups,
    private readonly discovery: DiscoveryService,
    private readonly scanner: MetadataScanner,
    private readonly modules: ModulesContainer,
    private readonly application: ApplicationConfig,
  ) {}

  configure(consumer: MiddlewareConsumer): void {
    const names = this.groups.all.map(({ config }) => config.name);
    const misrouted = new MisroutedRequests((line) => this.groups.warn(line));
    const forwarded = forwardedRoutes(this.discovery, this.scanner, this.modules.applicationId);
    for (const { group: name, options, where, routes, except } of forwarded) {
      const group = this.groups.find(name);
      if (group === undefined || (name === undefined && names.length > 1))
        throw new InvalidOptionsError('LeaderModule', [
          `@ForwardToLeader on ${where} specifies ${name === undefined ? 'no group' : `group ${name}`}, but the configured groups are: ${names.join(', ')}`,
        ]);
      const member: ForwardingMember = {
        group: group.config.name,
        auth: group.config.auth,
        election: group.election,
        leaderBehindOwnUrl: () => group.leaderBehindOwnUrl,
        basePath: () => this.groups.basePath,
        slowness: () => group.replica?.slowness,
        misrouted,
        timeoutMs: options.timeoutMs ?? 30_000,
      };
      const forward = (request: IncomingMessage, response: ServerResponse, next: () => void): Promise<void> =>
        continueTrace(request.headers, async () => {
          if (!(await forwardToLeader(member, request, response))) next();
        });
      consumer
        .apply(forward)
        .exclude(...perUriVersion(except, this.application))
        .forRoutes(...perUriVersion(routes, this.application));
    }
  }

  /**
   * Registers the module, either with the options of a single group or with a `groups` list. Without options, the
   * members and the node id are read from the environment variables `LEADER_MEMBERS` and `LEADER_NODE_ID`. Set
   * `isGlobal` if other modules inject the package's providers.
   *
   * Invalid options stop the startup with an `InvalidOptionsError`.
   */
  static forRoot(
    options: (LeaderModuleOptions | SoleGroupOptions) & { readonly isGlobal?: boolean } = {},
  ): DynamicModule {
    const { isGlobal = false, ...rest } = options;
    const withNames = withGroups(rest);
    return LeaderModule.forRootAsync({
      names: withNames.groups.map((group) => group.name),
      isGlobal,
      useFactory: () => withNames,
    });
  }

  /** Registers the module with options that are returned by a factory, for example from a `ConfigService`. */
  static forRootAsync(options: LeaderModuleAsyncOptions): DynamicModule {
    const { names = [soleGroupName] } = options;
    const only = names.length === 1 ? [undefined] : [];
    const injectables = [...names, ...only].flatMap((name) => injectablesOf(name, options.names));
    return {
      module: LeaderModule,
      global: options.isGlobal ?? false,
      imports: [DiscoveryModule, FirstDestroyedModule, ...(options.imports ?? [])],
      controllers: [LeaderController, PeerMessagesController],
      providers: [
        {
          provide: leaderOptionsToken,
          useFactory: async (...args: never[]) => withGroups(await options.useFactory(...args), names[0]),
          inject: options.inject ?? [],
        },
        // With `deep-hash` ids, Nest merges modules that look alike, which would silently drop a second one's options.
        { provide: Symbol('registration'), useValue: randomUUID() },
        LeaderGroups,
        LeaderHealthIndicator,
        LeaderJobs,
        LaterModules,
        CallVerification,
        MemberRoutes,
        OwnListener,
        ProcessSockets,
        VerifiedCalls,
        { provide: APP_FILTER, useClass: ApplicationLeaderErrorFilter },
        { provide: groupFenceStoreToken, useFactory: fenceStoreOf, inject: [LeaderGroups] },
        ...injectables,
      ],
      exports: [LeaderGroups, LeaderHealthIndicator, LeaderJobs, ...injectables.map(({ provide }) => provide)],
    };
  }
}

/**
 * Creates the storage for the fencing tokens (terms) that other groups' leaders send to this service. In order of
 * preference, it uses the first data directory of any group, the first PostgreSQL or etcd server, or memory.
 */
function fenceStoreOf({ all }: LeaderGroups): Promise<FenceStore> | FenceStore {
  for (const { traits } of all) if (traits.logFolder !== undefined) return DurableFences.open(traits.logFolder);
  for (const { traits, config } of all) if (traits.server) return new SharedFences(traits.server, config.name);
  return new FenceMemory();
}

type Injectable = Extract<Provider, { provide: unknown; useFactory: unknown }>;

/**
 * @param names - The `names` option of `forRootAsync`. If undefined, its factory must return one group, of any name.
 */
function injectablesOf(name: string | undefined, names: readonly string[] | undefined): Injectable[] {
  const hosted = (groups: LeaderGroups): HostedGroup => {
    const found = groups.find(names === undefined ? undefined : name);
    const configured = groups.all.map(({ config }) => config.name);
    if (found === undefined || configured.length !== (names?.length ?? 1)) {
      throw new InvalidOptionsError('LeaderModule.forRootAsync', [
        `names are ${(names ?? [soleGroupName]).join(', ')}, but the factory returned groups ${configured.join(', ')}. ` +
          'List the same groups in names, and in a test also in LeaderTestingModule.replaceIn(builder, { groups })',
      ]);
    }
    return found;
  };
  const provider = (provide: symbol, part: 'election' | 'membership' | 'log'): Injectable => ({
    provide,
    useFactory: (groups: LeaderGroups) => hosted(groups)[part],
    inject: [LeaderGroups],
  });
  return [
    provider(electionToken(name), 'election'),
    provider(membershipToken(name), 'membership'),
    provider(replicatedLogToken(name), 'log'),
  ];
}
