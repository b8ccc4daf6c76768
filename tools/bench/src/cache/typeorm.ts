import { installPackages, loadPackage } from '../harness/install-packages.js';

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

/** Returns the folder for {@link loadTypeorm}. */
export function installTypeorm(): Promise<string> {
  return installPackages([`typeorm@${typeormVersion}`]);
}

export function loadTypeorm(folder: string): Typeorm {
  return loadPackage(folder, 'typeorm') as Typeorm;
}
