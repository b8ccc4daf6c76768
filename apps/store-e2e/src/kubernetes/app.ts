import 'reflect-metadata';
import { Controller, Get, Module, ServiceUnavailableException } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ForwardToLeader, InjectElection, type Election, LeaderHealthIndicator, LeaderModule } from '@quorumkit/leader';
import { postgres } from '@quorumkit/leader/postgres';

const { DATABASE_URL, HOST = '127.0.0.1', PORT = '3000' } = process.env;

@Controller()
class AppController {
  constructor(
    private readonly health: LeaderHealthIndicator,
    @InjectElection() private readonly election: Election,
  ) {}

  @Get('health/live')
  live(): void {
    if (!this.health.isAlive()) throw new ServiceUnavailableException();
  }

  @Get('health/ready')
  ready(): void {
    if (!this.health.isReady()) throw new ServiceUnavailableException();
  }

  @Get('leader')
  @ForwardToLeader()
  leader(): { readonly leads: boolean; readonly address: string } {
    return { leads: this.election.isLeader(), address: HOST };
  }
}

/** The application described in docs/leader/hosting.md. Its group is configured entirely by environment variables. */
@Module({
  imports: [
    LeaderModule.forRoot(DATABASE_URL ? { groups: [{ name: 'main', engine: postgres(DATABASE_URL) }] } : undefined),
  ],
  controllers: [AppController],
})
class AppModule {}

const app = await NestFactory.create(AppModule);
app.enableShutdownHooks();
await app.listen(PORT, HOST);
