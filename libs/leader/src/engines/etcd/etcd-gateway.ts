import { createSecureContext, type SecureContext } from 'node:tls';
import { Agent, buildConnector, type Connector } from '../../primitives/undici.js';
import type { EtcdAddress } from './etcd-address.js';
import { type EtcdCredentials, type EtcdPasswordFile, passwordOf } from './etcd-credentials.js';
import { type EtcdError, failureOfAll, whileConnecting } from './etcd-error.js';
import { EtcdMember } from './etcd-member.js';
import { EtcdTimeouts } from './etcd-timeouts.js';
import { readOptionFile } from './option-file.js';

/**
 * The paths of PEM files. They are read for each new connection, so certificates can be renewed while the process is
 * running.
 */
export interface EtcdTls {
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
}

export interface EtcdGatewayOptions {
  readonly address: EtcdAddress;
  readonly callMs: number;
  /** The limit up to which the timeout of a call grows while the cluster is slow. */
  readonly callMsMax: number;
  /** How long to wait for a member's response before the request is also sent to the next member, in ms. */
  readonly hedgeAfterMs: number;
  readonly credentials?: EtcdCredentials | EtcdPasswordFile | undefined;
  readonly tls?: EtcdTls | undefined;
}

/** A client that presents the members of an etcd cluster as a single server. */
export class EtcdGateway {
  readonly members: readonly EtcdMember[];
  readonly timeouts: EtcdTimeouts;
  private readonly agent: Agent;
  private turn = 0;

  constructor(
    private readonly options: EtcdGatewayOptions,
    keys: string,
  ) {
    const { address, callMs, callMsMax, tls, credentials } = options;
    this.timeouts = new EtcdTimeouts({ minMs: callMs, maxMs: callMsMax });
    const connector = (): Connector =>
      buildConnector({
        allowH2: false,
        timeout: this.timeouts.msOf('/v3/kv/txn'),
        secureContext: secureContextOf(tls),
      });
    // Read the TLS files now, so that a missing file makes startup fail.
    connector();
    if (credentials !== undefined) passwordOf(credentials);
    this.agent = new Agent({
      connections: 8,
      pipelining: 1,
      connect: (wanted, connected) => {
        try {
          connector()(wanted, (error, socket) =>
            error === null ? connected(null, socket) : connected(whileConnecting(error), null),
          );
        } catch (error) {
          connected(error as Error, null);
        }
      },
    });
    const hasCertificate = tls?.certFile !== undefined && tls.keyFile !== undefined;
    const common = { dispatcher: this.agent, callMs, timeouts: this.timeouts, credentials, hasCertificate, keys };
    this.members = address.endpoints.map((endpoint) => new EtcdMember(endpoint, common));
  }

  /** The member that served the most recent successful call. */
  get member(): EtcdMember {
    return this.memberAt(0);
  }

  /**
   * Returns the first successful response from any member. If a member fails or is slow to respond, the request is also
   * sent to the next one. The cluster may therefore receive it more than once, so it must be idempotent.
   *
   * @throws EtcdError if a member returns an error that applies to the whole cluster.
   * @throws Error if no member responded successfully in time. The call may still have taken effect.
   */
  async call<Body>(path: string, body: object): Promise<Body> {
    return this.timeouts.run(path, (limit) => this.firstOf((member) => member.call<Body>(path, body, limit)));
  }

  async close(): Promise<void> {
    await this.agent.destroy();
  }

  private memberAt(offset: number): EtcdMember {
    return this.members[(this.turn + offset) % this.members.length] as EtcdMember;
  }

  private firstOf<Body>(send: (member: EtcdMember) => Promise<Body>): Promise<Body> {
    const order = this.members.map((_, offset) => this.memberAt(offset));
    const failures: EtcdError[] = [];
    return new Promise<Body>((resolve, reject) => {
      let fallbackTimer: NodeJS.Timeout | undefined;
      let isSettled = false;
      const settle = (how: () => void): void => {
        if (isSettled) return;
        isSettled = true;
        clearTimeout(fallbackTimer);
        how();
      };
      const tryNext = (): void => {
        clearTimeout(fallbackTimer);
        const member = order.shift();
        if (member === undefined || isSettled) return;
        if (order.length > 0) fallbackTimer = setTimeout(tryNext, this.options.hedgeAfterMs);
        send(member).then(
          (response) =>
            settle(() => {
              this.turn = this.members.indexOf(member);
              resolve(response);
            }),
          (error: EtcdError) => {
            failures.push(error);
            error.isFinal = error.isOfCluster && order.length === this.members.length - 1;
            if (error.isOfCluster) settle(() => reject(error));
            else if (failures.length === this.members.length) settle(() => reject(failureOfAll(failures)));
            else tryNext();
          },
        );
      };
      tryNext();
    });
  }
}

function secureContextOf({ caFile, certFile, keyFile }: EtcdTls = {}): SecureContext {
  const read = (option: string, file?: string): Buffer | undefined =>
    file === undefined ? undefined : readOptionFile(`tls.${option}`, file);
  const pem = { ca: read('caFile', caFile), cert: read('certFile', certFile), key: read('keyFile', keyFile) };
  try {
    return createSecureContext(pem);
  } catch (cause) {
    const problem = 'The files in the tls option are not valid PEM certificates with a matching key';
    throw new Error(`${problem}: ${(cause as Error).message}`, { cause });
  }
}
