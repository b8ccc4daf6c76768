import 'reflect-metadata';
import cluster from 'node:cluster';
import { Controller, Module, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ForwardToLeader, LeaderModule, LeaderOnly } from '@quorumkit/leader';
import { engineAt } from '@quorumkit/leader/internal/testing';

@Controller('work')
@ForwardToLeader()
class WorkController {
  @Post()
  @LeaderOnly()
  work(): number {
    return process.pid;
  }
}

/**
 * Runs an application whose processes share one port, as with `node:cluster` or PM2's cluster mode. The arguments are
 * the address of the log's server (empty for embedded Raft), the port, and the number of workers. The program exits
 * when its standard input closes.
 */
async function main([server = '', port = '', workers = '']: readonly string[]): Promise<void> {
  if (cluster.isPrimary) {
    for (let count = 0; count < Number(workers); count++) cluster.fork();
    process.stdin.once('end', () => process.exit()).resume();
    return;
  }

  @Module({
    imports: [
      LeaderModule.forRoot({
        metrics: false,
        groups: [{ name: 'work', auth: 'none', ...(server !== '' && { engine: engineAt(server) }) }],
      }),
    ],
    controllers: [WorkController],
  })
  class WorkModule {}

  const app = await NestFactory.create(WorkModule, { logger: ['fatal', 'error'] });
  await app.listen(Number(port), '127.0.0.1');
}

await main(process.argv.slice(2));
