// Gives every Nest application of a test the `instrument` option of a new project, which replaces providers with
// proxies. Nothing imports ObserveModule, so no agent starts and no telemetry is sent.
import { NestFactory } from '@nestjs/core';
import { createObserveModule } from '@nestjs/observe';
import { Test } from '@nestjs/testing';

const { ObserveInstrument: instrument } = createObserveModule();

/** Adds `instrument` to the options, which are the last argument unless that is the module or an HTTP adapter. */
function instrumentAll(owner, name) {
  const create = owner[name];
  owner[name] = function (root, ...rest) {
    const options = rest.at(-1)?.getHttpServer === undefined ? rest.pop() : undefined;
    return create.call(this, root, ...rest, { instrument, ...options });
  };
}

for (const name of ['create', 'createApplicationContext', 'createMicroservice']) instrumentAll(NestFactory, name);
instrumentAll(Test, 'createTestingModule');
