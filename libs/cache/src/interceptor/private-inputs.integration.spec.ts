import 'reflect-metadata';

import { describe, expect, it } from '@jest/globals';
import {
  createParamDecorator,
  Headers,
  Inject,
  Req,
  Res,
  Session,
  UseGuards,
  UseInterceptors,
  type ExecutionContext,
} from '@nestjs/common';
import { REQUEST } from '@nestjs/core';

import { isHit, oneRoute, requestOf } from '../../test/one-route.js';
import { adapters, routeApplication } from '../../test/route-application.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached, type CachedOptions } from './cached.decorator.js';

type Login = (request: { raw?: object }, organisation: string) => unknown;

let tokens = 0;
const claims = (organisation: string) => ({
  id: 7,
  organisation,
  iat: ++tokens,
  exp: tokens,
  nbf: tokens,
  jti: `${tokens}`,
});
const asUser: Login = (request, organisation) => Object.assign(request, { user: claims(organisation) });

class User {
  constructor(readonly _organisation: string) {}
}

class Entity {
  readonly #organisation: string;
  constructor(organisation: string) {
    this.#organisation = organisation;
  }
  get organisation() {
    return this.#organisation;
  }
}

function withRequest() {
  class Toys {
    constructor(@Inject(REQUEST) readonly request: unknown) {}
  }
  return { type: Toys };
}

describe.each(adapters)('a private route whose user switches the organisation, on %s', (_, adapter) => {
  const start = routeApplication(adapter);

  async function visit(login: Login, parts: Parameters<typeof oneRoute>[2], options: CachedOptions = {}) {
    let organisation = '';
    const canActivate = (context: ExecutionContext) =>
      Boolean(login(requestOf(context), (organisation = requestOf(context).headers.authorization)));
    const decorators = [
      UseGuards({ canActivate }),
      UseInterceptors(CacheInterceptor),
      Cached({ scope: 'private', user: () => 7, ...options }),
    ];
    const { get, warnings } = await start({ controllers: [oneRoute(decorators, async () => organisation, parts)] });
    const seen: string[] = [];
    for (const authorization of ['acme', 'globex', 'acme']) {
      const response = await get('/toys', { authorization });
      seen.push(response.body + (isHit(response) ? '!' : ''));
    }
    return [seen.join(' '), ...warnings];
  }

  describe.each([
    ['@Req()', () => ({ parameters: [Req()] })],
    ['@Res()', () => ({ parameters: [Res({ passthrough: true })] })],
    ['@Session()', () => ({ parameters: [Session()] })],
    [
      'a decorator that returns the request',
      () => ({ parameters: [createParamDecorator((_, context) => requestOf(context))()] }),
    ],
    ['an injected request', withRequest],
  ])('and whose method has %s', (_, parts) => {
    it.each<[string, Login]>([
      ['the claims of a token that is renewed each time', asUser],
      [
        'the user of the Node.js request',
        (request, name) => Object.assign(request.raw ?? request, { user: new User(name) }),
      ],
      [
        'the session',
        (request, name) => Object.assign(request, { session: { name, cookie: { expires: ++tokens }, save() {} } }),
      ],
    ])('has an entry for each value in %s', async (_, login) => {
      expect(await visit(login, parts())).toEqual(['acme globex acme!']);
    });
  });

  it.each<[string, Parameters<typeof oneRoute>[2], CachedOptions]>([
    ['takes only arguments', {}, {}],
    ['declares its inputs', { parameters: [Req()] }, { inputs: () => [] }],
  ])('shares the entry of the ID if the method %s', async (_, parts, options) => {
    expect(await visit(asUser, parts, options)).toEqual(['acme acme! acme!']);
  });

  it.each<[string, CachedOptions, Parameters<typeof oneRoute>[2]]>([
    ['the ID', { user: ({ user }) => user.organisation }, { parameters: [Req()] }],
    ['an argument', {}, { parameters: [Req(), Headers('authorization')] }],
  ])('still has an entry for each value of %s if it declares its inputs', async (_, options, parts) => {
    expect(await visit(asUser, parts, { inputs: () => [], ...options })).toEqual(['acme globex acme!']);
  });

  it.each<[CachedOptions, unknown[]]>([
    [{}, ['acme globex acme', expect.stringMatching(/request\.user.*private state.*option inputs/)]],
    [{ inputs: ({ user }) => user.organisation }, ['acme globex acme!']],
  ])('needs inputs for its hits if the user has private state: %p', async (options, expected) => {
    const login: Login = (request, name) => Object.assign(request, { user: new Entity(name) });

    expect(await visit(login, { parameters: [Req()] }, options)).toEqual(expected);
  });
});
