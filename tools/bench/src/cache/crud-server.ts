// Serves single articles behind two guards and a serializer, with the cache if `CACHE` is `following`. Prints its port
// and runs until stopped.
import 'reflect-metadata';

import type { IncomingMessage } from 'node:http';
import {
  type CanActivate,
  ClassSerializerInterceptor,
  Controller,
  type ExecutionContext,
  Get,
  Module,
  Param,
  ParseIntPipe,
  Put,
} from '@nestjs/common';
import { APP_INTERCEPTOR } from '@nestjs/core';
import { Cached, CoherentCacheModule } from '@quorumkit/cache';
import { followPostgres } from '@quorumkit/cache/postgres';
import { setting } from '../harness/settings.js';
import { Articles } from './articles.js';
import { serve } from './serve.js';
import { loadTypeorm } from './typeorm.js';

const articles = await Articles.connect(loadTypeorm(setting('TYPEORM_FOLDER')), setting('DATABASE_URL'));

type Request = IncomingMessage & { role?: string | undefined };

class AccountGuard implements CanActivate {
  async canActivate(context: ExecutionContext): Promise<boolean> {
    const request = context.switchToHttp().getRequest<Request>();
    request.role = await articles.roleOf(String(request.headers['x-api-key']));
    return request.role !== undefined;
  }
}

class PermissionGuard implements CanActivate {
  canActivate(context: ExecutionContext): Promise<boolean> {
    return articles.isOpenTo(String(context.switchToHttp().getRequest<Request>().role));
  }
}

@Controller()
class ArticlesController {
  @Get('articles/:id')
  @Cached()
  find(@Param('id', ParseIntPipe) id: number): Promise<object | null> {
    return articles.find(id);
  }

  /** A copy of `find` that the benchmark makes the cache pause. */
  @Get('paused/:id')
  @Cached()
  paused(@Param('id', ParseIntPipe) id: number): Promise<object | null> {
    return articles.find(id);
  }

  @Get('unmarked/:id')
  unmarked(@Param('id', ParseIntPipe) id: number): Promise<object | null> {
    return articles.find(id);
  }

  @Put('revision/:revision')
  revise(@Param('revision', ParseIntPipe) revision: number): Promise<void> {
    return articles.revise(revision);
  }
}

const database = followPostgres(setting('DATABASE_URL'), { tables: 'all', install: true });

@Module({
  imports: setting('CACHE') === 'following' ? [CoherentCacheModule.forRoot({ database })] : [],
  controllers: [ArticlesController],
  providers: [{ provide: APP_INTERCEPTOR, useClass: ClassSerializerInterceptor }],
})
class CrudModule {}

await serve(CrudModule, [new AccountGuard(), new PermissionGuard()]);
