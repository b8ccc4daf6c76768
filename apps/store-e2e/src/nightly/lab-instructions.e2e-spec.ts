import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { withoutSettingsFiles } from '@toystore/service/settings';
import { findFreeBasePort } from '@toystore/lab';
import type { Browser } from 'playwright-core';
import { hasBrowser, launchBrowser } from '../browser.js';
import { until } from '../store-under-test.js';

const frontendMain = fileURLToPath(new URL('../../../frontend/bundle/main.js', import.meta.url));
const inImage = { TOYSTORE_IMAGE: '1' };
const instructions = ['that npm start prints', '--network host', 'docker exec', 'docker stop', 'systemctl stop'];

(hasBrowser ? describe : describe.skip)('the lab page without a token', () => {
  let browser: Browser;
  beforeAll(async () => void (browser = await launchBrowser()), 120_000);
  afterAll(() => browser?.close(), 60_000);

  it.each([
    ['npm start', withoutSettingsFiles, ['that npm start prints']],
    ['docker run', { ...withoutSettingsFiles, ...inImage }, ['--network host', 'docker exec']],
    ['Docker Compose', inImage, ['docker stop']],
    ['systemd', {}, ['systemctl stop']],
  ])(
    'shows only the instructions that work under %s',
    async (_, deployment, expected) => {
      const port = await findFreeBasePort();
      // The page needs no other process, so nothing listens on the peers' ports.
      const settings = {
        PORT: String(port),
        INTERNAL_PORT: String(port + 1),
        CATALOG_URL: `http://127.0.0.1:${port + 2}`,
        MEMBERS: `order-1=http://127.0.0.1:${port + 11};1`,
        CLUSTER_SECRET: 's'.repeat(32),
      };
      const frontend = spawn(process.execPath, [frontendMain], {
        env: { ...settings, ...deployment },
        stdio: 'ignore',
      });
      const exited = once(frontend, 'exit');
      const page = await browser.newPage();
      try {
        const url = `http://127.0.0.1:${port}/lab`;
        await until('the frontend listens', () =>
          fetch(url, { method: 'HEAD' }).then(
            () => true,
            () => false,
          ),
        );
        await page.goto(url);
        await page.locator('[data-commands="elsewhere"]').waitFor({ timeout: 60_000 });

        const shown = await page.locator('#breaking').innerText();

        expect(instructions.filter((instruction) => shown.includes(instruction))).toEqual(expected);
      } finally {
        frontend.kill('SIGKILL');
        await Promise.all([exited, page.close()]);
      }
    },
    180_000,
  );
});
