import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasPostgres } from '@toystore/harness';
import { type OrderService, plainService } from './order-services.js';

(hasPostgres ? describe : describe.skip)(
  "the plain PostgreSQL order service that serves as the benchmark's baseline [needs a POSIX shell]",
  () => {
    let service: OrderService | undefined;

    beforeAll(async () => {
      service = await plainService();
    }, 60_000);
    afterAll(() => service?.stop());

    async function order(key: string, body: object): Promise<{ status: number; number: number | undefined }> {
      const response = await fetch(`${service?.url}/orders`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', 'idempotency-key': key },
        body: JSON.stringify(body),
      });
      const result = (await response.json()) as { data?: { order_number: number } };
      return { status: response.status, number: result.data?.order_number };
    }

    it('places an order once, even if it is sent repeatedly and concurrently', async () => {
      const responses = await Promise.all(
        Array.from({ length: 20 }, () => order('once', { name: 'tux', quantity: 3 })),
      );

      expect(new Set(responses.map(({ status }) => status))).toEqual(new Set([200]));
      expect(new Set(responses.map(({ number }) => number)).size).toBe(1);
    });

    it.each([
      ['for an unknown toy', 'new', { name: 'unicorn', quantity: 1 }, 404],
      ['with the idempotency key of a different order', 'once', { name: 'fox', quantity: 3 }, 422],
      ['for zero items', 'none', { name: 'tux', quantity: 0 }, 400],
    ])('rejects an invalid order with a 4xx status: an order %s', async (_, key, body, status) => {
      expect(await order(key, body)).toEqual({ status, number: undefined });
    });
  },
);
