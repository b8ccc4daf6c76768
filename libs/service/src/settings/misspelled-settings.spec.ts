import { describe, expect, it } from '@jest/globals';
import { misspelledSettings } from './misspelled-settings.js';

const warningsFor = (...variables: readonly string[]): string[] =>
  misspelledSettings(Object.fromEntries(variables.map((variable) => [variable, 'x'])), () => undefined);

describe('misspelledSettings', () => {
  it.each([
    ['restock', 'RESTOCK'],
    ['Currency', 'CURRENCY'],
    ['port', 'PORT'],
    ['log-level', 'LOG_LEVEL'],
    ['RE_STOCK', 'RESTOCK'],
    ['CURENCY', 'CURRENCY'],
    ['curancy', 'CURRENCY'],
    ['RESTOK', 'RESTOCK'],
    ['ESTOCK', 'RESTOCK'],
    ['PROT', 'PORT'],
    ['ENGIN', 'ENGINE'],
    ['MEMBER', 'MEMBERS'],
    ['TOYS_CVS', 'TOYS_CSV'],
    ['CATALOG_URI', 'CATALOG_URL'],
    ['CATALOGUE_MEMBERS', 'CATALOG_MEMBERS'],
    ['CLUSTER_SECERT', 'CLUSTER_SECRET'],
    ['INTERNAL_POTR', 'INTERNAL_PORT'],
    ['RESTOCK_INTERVAL', 'RESTOCK_INTERVAL_MS'],
    ['ORDER_DEADLINE_SECONDS', 'ORDER_DEADLINE_MS'],
  ])('warns that %s probably means %s', (variable, setting) => {
    expect(warningsFor(variable)).toEqual([
      expect.stringMatching(`${variable} is ignored.* Did you mean ${setting}\\?$`),
    ]);
  });

  it.each([
    ['a shell', 'PATH HOME USER HOSTNAME HOSTTYPE HOSTS PWD OLDPWD LANG TERM LOGNAME SHLVL _ XDG_DATA_DIRS'],
    ['Node.js, npm and Nx', 'NODE_ENV NODE_OPTIONS NODE_PATH NODE npm_config_port npm_package_engines_node NX_DAEMON'],
    ['databases', 'DATABASE_URL POSTGRES_USER POSTGRES_PASSWORD POSTGRES_PORT PGHOST PGPORT PGDATA DB_HOST'],
    ['Kubernetes', 'FRONTEND_PORT CATALOG_PORT ORDER_PORT CATALOG_SERVICE_HOST CATALOG_PORT_8082_TCP NODE_IP NODE_UID'],
    [
      'systemd and the deployment files',
      'INVOCATION_ID STATE_DIRECTORY MEMORY_PRESSURE_WATCH MACHINE ADDRESS TOYSTORE_IMAGE',
    ],
    ['other applications', 'CONCURRENCY CURRENT RESTORE POST SORT PORTS HOT NGINX STAGE_NAME LOG_LABEL CLUSTER_NAME'],
    ['other servers', 'EXTERNAL_HOST EXTERNAL_PORT INTERNAL_DB_HOST INTERNAL_UI_PORT FALLBACK_URL REVIEWS_PORT'],
  ])('does not warn about the variables of %s', (_, variables) => {
    expect(warningsFor(...variables.split(' '))).toEqual([]);
  });

  it('names the file but not the value, even if the intended setting is also set', () => {
    const warnings = misspelledSettings({ cluster_secret: 'hidden', CLUSTER_SECRET: 'hidden' }, () => 'store.env');

    expect(warnings).toEqual([
      'cluster_secret in store.env is ignored, because the store has no such setting. Did you mean CLUSTER_SECRET?',
    ]);
  });

  it('does not warn about case if the environment ignores it, as on Windows', () => {
    const env = new Proxy<Record<string, string>>(
      { restock: 'off' },
      { get: (target, name) => target[String(name).toLowerCase()] },
    );

    expect(misspelledSettings(env, () => undefined)).toEqual([]);
  });
});
