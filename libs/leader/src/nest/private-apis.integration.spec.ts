import { afterEach, describe, expect, it, jest } from '@jest/globals';
import type { INestApplicationContext, LoggerService } from '@nestjs/common';
import { METHOD_METADATA } from '@nestjs/common/constants.js';
import { type AbstractHttpAdapter, DiscoveryService, ModulesContainer, NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { CronTime } from 'cron';
import { Client } from 'pg';
import { requirePgInternals } from '../engines/postgres/pg-internals.js';
import { cronFieldsOf } from '../jobs/calendar/cron-fields.js';
import { interceptRequests } from './http/intercept-requests.js';
import { memoryEngine } from '../../test/http/memory-engine.js';
import { FirstDestroyedModule } from './hosting/first-destroyed.module.js';
import { LeaderGroups } from './hosting/leader-groups.js';
import { LeaderModule } from './leader.module.js';

afterEach(() => void jest.restoreAllMocks());

function adapterOf(type: string, instance: object): AbstractHttpAdapter {
  return { getType: () => type, getInstance: () => instance } as AbstractHttpAdapter;
}

function start(options: { readonly logger?: LoggerService } = {}): Promise<INestApplicationContext> {
  const members = [{ id: 'a', url: 'http://127.0.0.1:1' }];
  const imports = [LeaderModule.forRoot({ members, engine: memoryEngine(), auth: 'none', metrics: false, ...options })];
  return NestFactory.createApplicationContext({ module: class {}, imports }, { logger: false, abortOnError: false });
}

it('logs a fatal error as an error if the logger has no level for it', async () => {
  const error = jest.fn();
  const exit = jest.spyOn(process, 'exit').mockReturnValue(undefined as never);
  const app = await start({ logger: { log: () => undefined, warn: () => undefined, error } });

  app.get(LeaderGroups).find()?.replica?.fail(new Error('the log is damaged'));
  await app.close();

  expect(error).toHaveBeenCalledWith(expect.stringContaining('the log is damaged'));
  expect(exit).toHaveBeenCalledWith(1);
});

describe('when a private API of a dependency is missing', () => {
  it('interceptRequests does not patch an Express application that has no handle method', () => {
    const express = {};

    interceptRequests(adapterOf('express', express), () => undefined);

    expect(express).toEqual({});
  });

  it.each([
    ['no list of hooks', {}],
    ['a list of another type', { [Symbol('fastify.hooks')]: { onRequest: new Set() } }],
  ])(
    "request interception falls back to the public addHook() if Fastify's internal hook list is unusable (%s)",
    async (_, internals) => {
      const fastify = new FastifyAdapter().getInstance();
      const visible = { ...internals, addHook: fastify.addHook.bind(fastify) };

      interceptRequests(adapterOf('fastify', visible), (_request, response, actions) => {
        actions.take();
        response.end('in front');
      });

      expect((await fastify.inject('/')).body).toBe('in front');
    },
  );

  it("startup fails if Nest's routes cannot be read", async () => {
    const { getMetadata } = Reflect;
    jest
      .spyOn(Reflect, 'getMetadata')
      .mockImplementation((key, ...target) =>
        key === METHOD_METADATA ? undefined : (getMetadata(key, ...target) as unknown),
      );

    await expect(start()).rejects.toThrow('does not expose its route metadata');
  });

  it('startup fails if Nest does not expose the state of its providers, which job discovery needs', async () => {
    const { getProviders } = DiscoveryService.prototype;
    jest.spyOn(DiscoveryService.prototype, 'getProviders').mockImplementation(function (this: DiscoveryService) {
      return getProviders.call(this).map((wrapper) => {
        const changed = {
          instance: { value: wrapper.instance as unknown },
          getInstanceByContextId: { value: () => ({}) },
        };
        return Object.create(wrapper, changed) as typeof wrapper;
      });
    });

    await expect(start()).rejects.toThrow('does not expose the state of its providers');
  });

  it('startup fails if the order of Nest modules cannot be set', () => {
    const modules = new ModulesContainer([['first', { metatype: FirstDestroyedModule } as never]]);

    expect(() => new FirstDestroyedModule(modules, {} as never)).toThrow('does not expose the order of its modules');
  });

  it.each([[undefined], [new Set([3])], [[3]]])(
    'reading a cron expression throws if the internal field CronTime.hour is absent or has an unexpected type: %p',
    (hour) => {
      const time = Object.assign(new CronTime('0 3 * * *'), { hour });

      expect(() => cronFieldsOf(time)).toThrow('does not expose CronTime.hour');
    },
  );

  it.each(['processID', 'connection'])('requirePgInternals throws if the pg client has no "%s" property', (name) => {
    const client = new Client();
    requirePgInternals(client);

    Reflect.deleteProperty(client, name);

    expect(() => requirePgInternals(client)).toThrow(`has no ${name}`);
  });

  it.each(['parse', 'bind', 'describe', 'execute', 'sync'])(
    'requirePgInternals throws if the connection of the pg client has no method "%s"',
    (name) => {
      const client = new Client();

      Object.assign(client.connection, { [name]: undefined });

      expect(() => requirePgInternals(client)).toThrow(`has no connection.${name}.`);
    },
  );
});
