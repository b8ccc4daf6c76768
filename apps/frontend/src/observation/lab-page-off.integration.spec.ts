import { afterAll, expect, it } from '@jest/globals';

// The root module reads this variable on import, so set it before the dynamic import below.
process.env['LAB_PAGE'] = 'off';
const { publicApp } = await import('../testing/public-app.js');
afterAll(() => void delete process.env['LAB_PAGE']);

it('the frontend responds with 404 to the /lab dashboard routes when LAB_PAGE is off', async () => {
  const application = await publicApp();

  for (const url of ['/lab', '/lab/cluster', '/lab/explain/tux', '/lab/files/main.js', '/lab/play', '/lab/rules'])
    expect((await application.inject(url)).statusCode).toBe(404);
  expect((await application.inject('/docs/openapi.json')).body).not.toContain('/lab');
  await application.close();
});
