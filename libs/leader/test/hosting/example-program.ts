import type { INestApplication } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';

/**
 * Runs a program from the documentation that starts an application, and returns that application. The application
 * listens on loopback and logs nothing.
 */
export async function runProgram(program: () => Promise<void>): Promise<INestApplication> {
  const create = NestFactory.create.bind(NestFactory);
  const created: INestApplication[] = [];
  NestFactory.create = async (module: unknown): Promise<never> => {
    const app = await create(module as never, { logger: false, forceCloseConnections: true });
    created.push(app);
    return new Proxy(app, { get: (_, name) => (name === 'listen' ? listenOn(app) : boundIn(app, name)) }) as never;
  };
  try {
    await program();
  } finally {
    NestFactory.create = create;
  }
  return created[0] as INestApplication;
}

const listenOn =
  (app: INestApplication) =>
  (port: number | string): Promise<unknown> =>
    app.listen(port, '127.0.0.1');

function boundIn(app: INestApplication, name: string | symbol): unknown {
  const value = Reflect.get(app, name) as unknown;
  return typeof value === 'function' ? (value as (...args: unknown[]) => unknown).bind(app) : value;
}
