/* eslint-disable @nx/enforce-module-boundaries -- written as an application writes it: the manual shows this file */
// example: owner
import 'reflect-metadata';
import { Body, Controller, Get, Module, Put } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { CachePublisher, CachePublisherModule } from '@quorumkit/cache';

const epoch = Date.now(); // increases with every start
const toy = { name: 'tux', price: 10 };
let sequence = 0; // counts all writes to this service's data

@Controller('toys')
class ToysController {
  constructor(private readonly publisher: CachePublisher) {}
  @Get('tux') read() {
    return { toy, version: { epoch, sequence } }; // read together, with no await between them
  }
  @Put('tux') async change(@Body() { price }: { price: number }) {
    await this.publisher.mutate('toys/tux', () => {
      toy.price = price; // committed, and visible to readers, before this returns
      return { sequence: ++sequence, result: undefined };
    }); // no cache can show the old price any more
  }
}
@Module({ imports: [CachePublisherModule.forRoot({ auth: 'none' })], controllers: [ToysController] })
class OwnerModule {}

const app = await NestFactory.create(OwnerModule);
await app.listen(process.env.OWNER_PORT ?? 8082, '127.0.0.1');
app.get(CachePublisher).open(epoch);
// end
