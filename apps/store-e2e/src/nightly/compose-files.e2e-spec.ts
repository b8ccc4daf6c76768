import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { namedBlock } from '../named-block.js';
import { Manual } from '../three-machines/manual.js';

interface Service {
  readonly image: string;
  readonly build?: unknown;
  readonly pull_policy?: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly ports?: readonly unknown[];
  readonly logging?: unknown;
}

const checkout = join(import.meta.dirname, '../../../../');
/** `docker-compose config` needs no container engine, so DOCKER_HOST deliberately points to /dev/null. */
const withoutEngine = { PATH: process.env['PATH'], DOCKER_HOST: 'unix:///dev/null' };

const hasCompose = spawnSync('docker-compose', ['--version']).status === 0;
if (!hasCompose) console.warn('NO COMPOSE: its files are not tested here. conda-forge: docker-compose.');

(hasCompose ? describe : describe.skip)('Docker Compose', () => {
  it.each([
    ['compose.yaml', readFileSync(join(checkout, 'compose.yaml'), 'utf8')],
    [
      'docs/three-machines/compose.yaml',
      new Manual().file('/etc/toystore/compose.yaml').replaceAll(/^ +env_file: .*\n/gm, ''),
    ],
  ])('builds the image for the compose file in %s only once, and never pulls it from a registry', (_, input) => {
    const env = { ...withoutEngine, MACHINE: '1', ADDRESS: '10.0.0.1' };

    const resolved = execFileSync('docker-compose', ['-f', '-', 'config', '--format', 'json'], {
      input,
      env,
      encoding: 'utf8',
    });

    const services = Object.values((JSON.parse(resolved) as { services: Record<string, Service> }).services);
    expect(services.filter(({ build }) => build !== undefined)).toHaveLength(1);
    expect(services.filter(({ image, pull_policy }) => image !== 'toystore' || pull_policy !== 'never')).toEqual([]);
  });

  describe('with the root compose.yaml', () => {
    const shell = { CURRENCY: 'JPY', RESTOCK: 'on' };
    let folder: string;

    beforeEach(() => {
      folder = mkdtempSync(join(tmpdir(), 'compose-files-'));
      copyFileSync(join(checkout, 'compose.yaml'), join(folder, 'compose.yaml'));
    });
    afterEach(() => rmSync(folder, { recursive: true }));

    const addOverride = () => writeFileSync(join(folder, 'compose.override.yaml'), namedBlock('compose-override'));
    function services(env: object = {}, flags: readonly string[] = []): Record<string, Service> {
      const options = { cwd: folder, env: { ...withoutEngine, ...env }, encoding: 'utf8' } as const;
      const resolved = execFileSync('docker-compose', [...flags, 'config', '--format', 'json'], options);
      return (JSON.parse(resolved) as { services: Record<string, Service> }).services;
    }

    it.each([
      ['nowhere, if they are not set', false, {}, [], ' '],
      ['the shell', false, { CURRENCY: 'JPY', RESTOCK: 'off' }, [], 'JPY off'],
      ['the override in a new shell', true, {}, [], 'EUR off'],
      ['the override rather than the shell', true, shell, [], 'EUR off'],
      ['the shell if -f skips the override', true, shell, ['-f', 'compose.yaml'], 'JPY on'],
      ['the shell if COMPOSE_FILE skips the override', true, { ...shell, COMPOSE_FILE: 'compose.yaml' }, [], 'JPY on'],
    ])("takes the shop's settings for all five services from %s", (_, hasOverride, env, flags, expected) => {
      if (hasOverride) addOverride();

      const environments = Object.values(services(env, flags)).map(({ environment }) => environment);

      expect(environments.map(({ CURRENCY, RESTOCK }) => `${CURRENCY} ${RESTOCK}`)).toEqual(Array(5).fill(expected));
    });

    it("limits the logs of all five services only with the manual's override", () => {
      const logging = () => Object.values(services()).map((service) => service.logging);
      expect(logging()).toEqual(Array(5).fill(undefined));

      addOverride();

      expect(logging()).toMatchObject(Array(5).fill({ options: { 'max-size': '10m', 'max-file': '3' } }));
    });

    it('publishes only port 8080, on loopback', () => {
      const ports = Object.values(services()).flatMap((service) => service.ports ?? []);

      expect(ports).toMatchObject([{ host_ip: '127.0.0.1', published: '8080', target: 8080 }]);
    });

    it.each(['.gitignore', '.dockerignore'])('has its override listed in %s', (file) => {
      expect(readFileSync(join(checkout, file), 'utf8')).toMatch(/^\/?compose\.override\.yaml$/m);
    });
  });
});
