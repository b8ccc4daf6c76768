import 'reflect-metadata';

import { describe, expect, it } from '@jest/globals';
import type { ExecutionContext, Type } from '@nestjs/common';

import { ToysController, UnsafeToysController } from '../../test/examples/hidden-field.js';
import { adapters, routeApplication } from '../../test/route-application.js';

const optionalLogin = {
  canActivate(context: ExecutionContext) {
    const request = context.switchToHttp().getRequest();
    if (request.headers.authorization === 'ann') request.user = { id: 'ann' };
    return true;
  },
};

describe.each(adapters)("the manual's route that hides a field from guests, on %s", (_, adapter) => {
  const start = routeApplication(adapter);

  async function costsSeen(controller: Type, callers: string[]) {
    const { get, cache } = await start({ controllers: [controller] }, (app) => app.useGlobalGuards(optionalLogin));
    const costs = [];
    for (const caller of callers)
      costs.push(JSON.parse((await get('/toys/tux', caller === 'guest' ? {} : { authorization: caller })).body).cost);
    expect(cache.stats().hits).toBe(callers.length - 1);
    return costs;
  }

  it('shows it to a guest if the cache comes first', async () => {
    expect(await costsSeen(UnsafeToysController, ['ann', 'guest'])).toEqual([9, 9]);
  });

  it.each([
    [
      ['ann', 'guest', 'ann'],
      [9, undefined, 9],
    ],
    [
      ['guest', 'ann', 'guest'],
      [undefined, 9, undefined],
    ],
  ])('shows it only to users if the cache comes last: %j', async (callers, costs) => {
    expect(await costsSeen(ToysController, callers)).toEqual(costs);
  });
});
