import { Inject, Injectable } from '@nestjs/common';
import { InjectReplicatedLog, type ReplicatedLog } from '@quorumkit/leader';
import { defaultShopSettings, type ShopSettings } from '@toystore/contracts';
import type { StockCommand, StockResult } from '../stock/stock-command.js';
import { StockStateMachine } from '../stock/stock-state-machine.js';

/** The shop settings that this process was given. */
export interface GivenSettings {
  /** The variables that are set. They replace the stored values. */
  readonly set: ShopSettings;
  /** The values of the last start. They fill gaps in the stored ones, and replace those that a rollback has outdated. */
  readonly recorded: ShopSettings;
}

export const givenSettingsToken = Symbol('the shop settings that this process was given');

/** Keeps the shop settings in the catalog's log, so that no later start has to repeat them. */
@Injectable()
export class StoredSettings {
  /** Whether this process has written the settings to the log. */
  private hasStored = false;

  constructor(
    private readonly machine: StockStateMachine,
    @InjectReplicatedLog('catalog') private readonly log: ReplicatedLog<StockCommand, StockResult>,
    @Inject(givenSettingsToken) private readonly given: GivenSettings,
  ) {}

  /** The settings that are in force while this process leads. */
  get effective(): Required<ShopSettings> {
    return { ...defaultShopSettings, ...this.chosen };
  }

  /** Call this when the process begins to lead, before it serves. Throws any error of `ReplicatedLog.propose`. */
  async store(): Promise<void> {
    const settings = this.chosen;
    if (Object.keys(settings).length === 0) return;
    await this.log.propose({ kind: 'version', settings });
    this.hasStored = true;
  }

  private get chosen(): ShopSettings {
    const { recorded, set } = this.given;
    const { settings, areSettingsOutdated } = this.machine.ledger;
    const isRecordNewer = areSettingsOutdated && !this.hasStored;
    return { ...recorded, ...settings, ...(isRecordNewer && recorded), ...set };
  }
}
