import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { Manual } from '../three-machines/manual.js';

interface Service {
  readonly image: string;
  readonly build?: unknown;
  readonly pull_policy?: string;
}

const hasCompose = spawnSync('docker-compose', ['--version']).status === 0;
if (!hasCompose) console.warn('NO COMPOSE: its files are not tested here. conda-forge: docker-compose.');

(hasCompose ? describe : describe.skip)('Docker Compose', () => {
  it.each([
    ['compose.yaml', readFileSync(new URL('../../../../compose.yaml', import.meta.url), 'utf8')],
    [
      'docs/three-machines/compose.yaml',
      new Manual().file('/etc/toystore/compose.yaml').replaceAll(/^ +env_file: .*\n/gm, ''),
    ],
  ])('builds the image for the compose file in %s only once, and never pulls it from a registry', (_, input) => {
    // `docker-compose config` needs no container engine, so DOCKER_HOST deliberately points to /dev/null.
    const env = { PATH: process.env['PATH'], DOCKER_HOST: 'unix:///dev/null', MACHINE: '1', ADDRESS: '10.0.0.1' };

    const resolved = execFileSync('docker-compose', ['-f', '-', 'config', '--format', 'json'], {
      input,
      env,
      encoding: 'utf8',
    });

    const services = Object.values((JSON.parse(resolved) as { services: Record<string, Service> }).services);
    expect(services.filter(({ build }) => build !== undefined)).toHaveLength(1);
    expect(services.filter(({ image, pull_policy }) => image !== 'toystore' || pull_policy !== 'never')).toEqual([]);
  });
});
