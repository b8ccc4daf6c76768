import { describe, expect, it } from '@jest/globals';
import fastify from 'fastify';
import { readStorefront } from './storefront-page.js';

describe('the storefront', () => {
  it('links to the lab only where there is one', async () => {
    const linked = async (options: { isObserved: boolean }): Promise<boolean> => {
      const server = fastify();
      const page = await readStorefront(options);
      server.get('/', (request, reply) => page.open(request, reply));
      const { body } = await server.inject('/');
      await server.close();
      return body.includes('href="lab"');
    };

    expect([await linked({ isObserved: true }), await linked({ isObserved: false })]).toEqual([true, false]);
  });
});
