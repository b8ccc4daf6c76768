import { Injectable, type OnModuleInit } from '@nestjs/common';
import { LeaderGroups } from '@quorumkit/leader';
import { CatalogLeadership, CatalogOpening, StockStateMachine } from '@toystore/domain/catalog';
import { BeforeShutdown, ConfigError, JsonLogger } from '@toystore/service';
import { filter, firstValueFrom, startWith } from 'rxjs';
import { ToysFileError } from '../toys/toys-file-error.js';

/** Delays startup until the product stock is loaded, and transfers leadership to another replica at shutdown. */
@Injectable()
export class StockLifecycle implements OnModuleInit {
  constructor(
    private readonly opening: CatalogOpening,
    private readonly machine: StockStateMachine,
    private readonly leadership: CatalogLeadership,
    private readonly groups: LeaderGroups,
    private readonly beforeShutdown: BeforeShutdown,
    private readonly logger: JsonLogger,
  ) {}

  onModuleInit(): void {
    if (!this.leadership.hasStandbys) return;
    this.beforeShutdown.add('hand leadership over', async () => {
      await this.groups.find('catalog')?.handOver((what, error) => this.logger.warn(`${what}: ${String(error)}`));
    });
  }

  /**
   * Resolves when this catalog replica accepts sales, or has replicated the initial stock from the leader.
   *
   * @throws ConfigError if the initial stock file (`TOYS_CSV`) is invalid
   */
  async untilLoaded(): Promise<void> {
    const { opened } = this.opening;
    try {
      await (this.leadership.hasStandbys ? Promise.race([opened, this.untilReplicated()]) : opened);
    } catch (error) {
      if (!(error instanceof ToysFileError)) throw error;
      const { path, list } = error;
      throw new ConfigError(
        list.problems.map(({ where, wanted, choices = [] }) => {
          const options = choices.map((choice) => choice.options).join(', or ');
          const advice = options === '' ? '' : `. Add to TOYS_CSV_OPTIONS: ${options}`;
          return { variable: 'TOYS_CSV', given: `${path}, ${where}`, wanted: wanted + advice };
        }),
      );
    }
  }

  private untilReplicated(): Promise<void> {
    const { changes$, ledger } = this.machine;
    return firstValueFrom(
      changes$.pipe(
        startWith(undefined),
        filter(() => ledger.isLoaded),
      ),
    );
  }
}
