import { Injectable, Logger } from '@nestjs/common';
import { type JobRun, LeaderCron } from '@quorumkit/leader';

@Injectable()
export class ReportsService {
  private readonly logger = new Logger(ReportsService.name);

  // The job is due every two seconds, and only the leader runs it.
  // Without the `retries` option, each due time runs at most once.
  @LeaderCron('*/2 * * * * *', { name: 'report' })
  writeReport(run: JobRun): void {
    this.logger.log(`Wrote the report for ${run.dueAt.toISOString()}`);
  }
}
