import { expect, it } from '@jest/globals';
import { Controller, Get } from '@nestjs/common';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { startApplication } from '../../../test/http/server-application.js';
import { FitToLead, LeaderOnly, sharedSecret } from '../../index.js';

const secret = 'a-secret-for-tests';
const headers = { 'x-leader-secret': secret, 'content-type': 'application/json' };

@Controller()
class Reports {
  @FitToLead()
  isConnected(): boolean {
    throw new Error('login failed for admin');
  }

  @Get()
  @LeaderOnly()
  read(): void {}
}

const start = (options: object) =>
  startApplication({ name: 'main', engine: memoryEngine(), ...options }, { controllers: [Reports] });

it.each([
  ['hides', 'without', { auth: 'none' }, 'Reports.isConnected failed'],
  ['shows', 'with', { auth: sharedSecret(secret) }, 'Reports.isConnected failed: login failed for admin'],
])("GET /leader/fitness %s a check's error %s a secret", async (_, __, options, why) => {
  const { url } = await start(options);

  expect(await (await fetch(`${url}/leader/fitness`, { headers })).json()).toMatchObject({ fit: false, why });
});

it.each([
  [undefined, 200],
  [false, 404],
])('with measurements: %s, POST /leader/measurements responds with %i', async (measurements, status) => {
  const { url } = await start({ auth: sharedSecret(secret), measurements });
  const body = JSON.stringify({ id: 'b', url, peers: [], canLead: true, priority: 1 });

  expect((await fetch(`${url}/leader/measurements`, { method: 'POST', headers, body })).status).toBe(status);
});
