import type { DiscoveryService } from '@nestjs/core';
import type { TableLocation } from '../../log-store/shared-log.js';
import { dataPropertyOf, hasMethods } from './foreign-providers.js';

/** The part of MikroORM's `Configuration` that is read here. */
interface Configuration {
  get(option: 'dbName'): string | undefined;
  get(option: 'schemaGenerator'): { readonly ignoreSchema?: readonly string[] } | undefined;
}

/**
 * Returns a warning if the application has a MikroORM whose schema updates would drop the group's tables. PostgreSQL
 * cannot prevent that without a superuser, because the tables belong to the role that runs `DROP TABLE … CASCADE`.
 *
 * Both `MikroORM` and `EntityManager` have the configuration in `config`. It is recognized by its methods, so that this
 * package does not depend on MikroORM.
 */
export function mikroOrmWarning(discovery: DiscoveryService, { database, schema }: TableLocation): string | undefined {
  // The warning recommends MikroORM's `ignoreSchema`, which for `public` would also exclude the application's tables.
  // The PostgreSQL engine has its own warning for that schema.
  if (schema === 'public') return undefined;
  const dropsTables = discovery
    .getProviders()
    .map(({ instance }) => dataPropertyOf(instance, 'config'))
    .filter((config): config is Configuration => hasMethods(config, ['get', 'getDriver', 'getNamingStrategy']))
    // Host names are not compared, because an ORM often connects to the same server through a pooler.
    .filter((config) => database === undefined || (config.get('dbName') ?? database) === database)
    .some((config) => config.get('schemaGenerator')?.ignoreSchema?.includes(schema) !== true);
  if (!dropsTables) return undefined;
  return (
    `MikroORM's schema updates and generated migrations would drop the tables in the schema ${schema}, and with them ` +
    `the group's state and every schedule. Add schemaGenerator: { ignoreSchema: [${JSON.stringify(schema)}] } to ` +
    "MikroORM's options, including those that its CLI reads"
  );
}
