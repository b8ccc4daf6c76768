import type { SigningSettings } from '../auth/process-authenticator.js';
import type { LogLevel } from '../log/log-level.js';

/** The settings that `ServiceModule` needs. Each service's configuration includes them. */
export interface ServiceSettings extends SigningSettings {
  readonly logLevel: LogLevel;
  /** How long the process keeps serving after SIGTERM while it reports that it is not ready, in ms. */
  readonly shutdownDelayMs: number;
}

export const SERVICE_SETTINGS = Symbol('SERVICE_SETTINGS');
