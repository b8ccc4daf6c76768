import type { KeepTerms } from '../core/coherent-cache.js';
import type { Miss } from '../core/look-up.js';
import type { Version } from '../core/version.js';
import type { DatabaseTerms } from './followed-database.js';

/** How a key is asked for. */
export interface LookUp extends DatabaseTerms {
  /** Nothing older will do: see `serveHeld`. */
  readonly minimum?: Version | undefined;
  /** How long what is loaded is kept. */
  readonly keep?: KeepTerms | undefined;
  /** Names of groups, beside those that the load names. */
  readonly groups?: readonly string[] | undefined;
  /** May an entry that has outlived its time be served in place of this error? Default: no error. */
  readonly mayHide?: ((error: unknown) => boolean) | undefined;
  /** What the fast path found for this request. Set by the interceptor; not for applications. */
  readonly miss?: Miss | undefined;
  /** The load never looks at its signal, which is costly to make. Set by the interceptor; not for applications. */
  readonly ignoresSignal?: boolean | undefined;
  /** Node's request, where the load answers one. Set by the interceptor; not for applications. */
  readonly request?: object | undefined;
  /** The tick at which the request arrived. Set by the interceptor; not for applications. */
  readonly since?: number | undefined;
  /** `Controller.method`. Set by the interceptor; not for applications. */
  readonly route?: string | undefined;
  /** See `Payload`. Set by the interceptor; not for applications. */
  readonly mayKeepJson?: boolean | undefined;
}
