import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { floorService } from './floor-service.js';

describe("the minimal order service that serves as the benchmark's lower bound", () => {
  let floor: Awaited<ReturnType<typeof floorService>>;

  beforeAll(async () => {
    floor = await floorService();
  }, 60_000);
  afterAll(() => floor.stop());

  async function order(key: string): Promise<{ number: number; logs: readonly string[] }> {
    const response = await fetch(`${floor.url}/orders`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': key },
      body: JSON.stringify({ name: 'tux', quantity: 1 }),
    });
    const logs = readdirSync(floor.logDir).filter((log) => readFileSync(join(floor.logDir, log)).includes(`"${key}"`));
    const { data } = (await response.json()) as { data: { order_number: number } };
    return { number: data.order_number, logs };
  }

  it('numbers concurrent orders, and responds to each only after the catalog and a majority of replicas have logged it', async () => {
    const numbers = Array.from({ length: 20 }, (_, number) => number);

    const placed = await Promise.all(numbers.map((number) => order(`key-${number}`)));

    expect(placed.map(({ number }) => number).sort((a, b) => a - b)).toEqual(numbers);
    for (const { logs } of placed) {
      expect(logs.filter((log) => log.startsWith('catalog'))).toHaveLength(1);
      expect(logs.filter((log) => !log.startsWith('catalog')).length).toBeGreaterThanOrEqual(2);
    }
  }, 60_000);
});
