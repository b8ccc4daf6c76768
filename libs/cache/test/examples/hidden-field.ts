import {
  Controller,
  Get,
  Injectable,
  Param,
  UseInterceptors,
  type CallHandler,
  type ExecutionContext,
  type NestInterceptor,
} from '@nestjs/common';
import { map } from 'rxjs';

import { CacheInterceptor } from '../../src/interceptor/cache.interceptor.js';
import { Cached } from '../../src/interceptor/cached.decorator.js';

interface Toy {
  name: string;
  price: number;
  cost: number;
}

// example: unsafe-interceptor
@Injectable()
class HideCostFromGuests implements NestInterceptor {
  intercept(context: ExecutionContext, next: CallHandler<Toy>) {
    const { user } = context.switchToHttp().getRequest<{ user?: object }>(); // set by your guard
    return next.handle().pipe(map(({ cost, ...toy }) => (user ? { ...toy, cost } : toy)));
  }
}

@Controller('toys')
class UnsafeToysController {
  @Get(':name')
  @Cached({ public: true })
  @UseInterceptors(CacheInterceptor, HideCostFromGuests) // unsafe: a hit skips HideCostFromGuests
  find(@Param('name') name: string): Toy {
    return { name, price: 25, cost: 9 };
  }
}
// end

// example: safe-interceptor
@Controller('toys')
class ToysController {
  @Get(':name')
  @Cached({ public: true })
  @UseInterceptors(HideCostFromGuests, CacheInterceptor)
  find(@Param('name') name: string): Toy {
    return { name, price: 25, cost: 9 };
  }
}
// end

export { ToysController, UnsafeToysController };
