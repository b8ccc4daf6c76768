import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { newFolder } from '../scratch-folder.js';

export const typeormVersion = '1.1.4';

/** The part of TypeORM's API that the benchmark uses. Its own types are not available at build time. */
export interface Typeorm {
  readonly EntitySchema: new (options: object) => object;
  readonly DataSource: new (options: object) => {
    initialize(): Promise<unknown>;
    getRepository(name: string): Repository;
  };
}

export interface Repository {
  update(id: number, values: object): Promise<unknown>;
  findOneBy(values: object): Promise<object | null>;
  createQueryBuilder(alias: string): QueryBuilder;
}

export interface QueryBuilder {
  where(values: object): this;
  getOne(): Promise<object | null>;
  leftJoinAndSelect(relation: string, alias: string): this;
  orderBy(column: string, direction: 'ASC' | 'DESC'): this;
  limit(count: number): this;
  getMany(): Promise<object[]>;
}

/** Installs TypeORM into a scratch folder, so that `npm ci` of the repository does not have to. Returns the folder. */
export async function installTypeorm(): Promise<string> {
  const folder = await newFolder('typeorm-');
  const flags = ['--prefix', folder, '--ignore-scripts', '--no-audit', '--no-fund'];
  await promisify(execFile)('npm', ['install', ...flags, `typeorm@${typeormVersion}`], { cwd: folder });
  return folder;
}

export function loadTypeorm(folder: string): Typeorm {
  return createRequire(join(folder, 'package.json'))('typeorm') as Typeorm;
}
