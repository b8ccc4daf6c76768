import { hasPostgres } from '@quorumkit/leader/internal/testing';
import type { Difference } from './cache-comparison.js';

/** A permitted difference between the current cache and some releases. */
interface Correction {
  readonly releases: readonly string[];
  /** What these releases did wrong. A difference that corrects nothing is a regression, and does not belong here. */
  readonly wrongResult: string;
  /** Set if only the additional seeds of the nightly test generate such an application. */
  readonly isNightlyOnly?: true;
  explains(difference: Difference): boolean;
}

const validation = ['etag', 'isRevalidated'];
const content = ['body', 'content-length', ...validation];

/** Whether the difference is in one of the properties, and the current value is the one without a cache. */
function restores({ property, now, uncached }: Difference, properties: readonly string[]): boolean {
  return properties.includes(property) && uncached !== undefined && now[property] === uncached[property];
}

/** Whether the difference is in the headers of a response that the cache no longer stores. */
function isNoLongerStored(difference: Difference): boolean {
  const { property, before, now } = difference;
  const becamePrivate = before['cache-control'] === 'no-cache' && now['cache-control'] === 'private, no-cache';
  return (becamePrivate && property === 'cache-control') || restores(difference, validation);
}

/** For each action of a script, its value in the releases and its current value. */
type Changes = Readonly<Record<string, readonly [before: unknown, now: unknown]>>;

const upTo050 = ['0.3.0', '0.4.0', '0.5.0'];
const upTo060 = [...upTo050, '0.6.0'];
const upTo070 = [...upTo060, '0.7.0'];

/** Requires exactly these changes in the named scripts of `libs/cache/test/releases/interactions.ts`. */
function changes(wrongResult: string, scripts: Readonly<Record<string, Changes>>, releases = upTo050): Correction[] {
  return Object.entries(scripts).flatMap(([script, actions]) =>
    Object.entries(actions).map(([action, [was, is]]): Correction => ({
      releases,
      wrongResult: `${wrongResult} (${script}: ${action})`,
      explains: ({ where, before, now }) =>
        where['example'] === script && where['action'] === action && before['value'] === was && now['value'] === is,
    })),
  );
}

const lostHit = (body: string) => [`${body} (hit)`, body] as const;
const rejected: Changes = { outside: ['10 (hit)', '403'] };
const invalidated: Changes = { 'after the write': ['10 (hit)', '11'], last: ['10 (hit)', '11 (hit)'] };
const hiddenFromGet: Changes = { 'own get': ['discount', 'nothing'], "another caller's get": ['discount', 'nothing'] };
const removedByGet: Changes = { 'route again': lostHit('discount') };

const corrections: readonly Correction[] = [
  {
    releases: ['0.3.0'],
    wrongResult: 'A revalidation passed undefined to an outer interceptor, which failed with 500.',
    explains: (it) =>
      it.where['isChangedOutside'] === true &&
      String(it.where['action']).includes('if-none-match') &&
      it.before['status'] === 500 &&
      it.now['status'] !== 500 &&
      restores(it, [it.property]),
  },
  {
    releases: ['0.3.0'],
    wrongResult: 'A hit rendered the template without the values that the handler had put in res.locals.',
    explains: (it) =>
      it.where['handler'] === '@Render with locals' && (restores(it, [...content, 'hasHits']) || isNoLongerStored(it)),
  },
  {
    releases: ['0.3.0'],
    wrongResult: "A tenant that a request header selects received another tenant's response.",
    explains: (it) => it.where['handler'] === 'tenant header' && restores(it, content),
  },
  {
    releases: ['0.3.0'],
    wrongResult: "Clients shared a response although they differed in a header that a middleware's Vary names.",
    explains: (it) =>
      it.where['handler'] === 'Vary from a middleware' && (restores(it, content) || isNoLongerStored(it)),
  },
  {
    releases: ['0.3.0'],
    wrongResult: "A HEAD request was served from another language's entry.",
    // It is a miss now, which shows only if the result is empty, because the cache does not store that for HEAD.
    explains: (it) =>
      String(it.where['action']).startsWith('HEAD') &&
      ['nothing', 'own redirect'].includes(String(it.where['handler'])) &&
      isNoLongerStored(it),
  },
  {
    releases: ['0.3.0'],
    wrongResult: 'A route whose handler sets Vary was never cached.',
    explains: ({ where, property, now }) => {
      const cached: Difference['now'] = {
        hasHits: true,
        isRevalidated: true,
        etag: 'opaque',
        'cache-control': 'no-cache',
      };
      return where['handler'] === 'Vary from the handler' && property in cached && now[property] === cached[property];
    },
  },
  {
    releases: ['0.3.0'],
    wrongResult: "A hit skipped Fastify's reply.serializer.",
    explains: (it) => it.where['surrounding'] === 'reply.serializer' && restores(it, [...content, 'content-type']),
  },
  {
    releases: ['0.3.0'],
    wrongResult: "The cache's ETag did not cover changes to the body after the cache, so a 304 confirmed a stale page.",
    explains: (it) =>
      it.where['isChangedOutside'] === true && restores(it, it.before['isRevalidated'] === true ? content : validation),
  },
  {
    releases: ['0.3.0'],
    wrongResult: "The cache replaced the application's Cache-Control, even no-store.",
    explains: (it) => it.now['cache-control'] !== undefined && restores(it, ['cache-control']),
  },
  {
    releases: ['0.3.0'],
    wrongResult: 'A Content-Type from a middleware lacked the charset that the framework adds.',
    explains: (it) =>
      it.where['surrounding'] === 'middleware that sets the content type' && restores(it, ['content-type']),
  },
  {
    releases: ['0.3.0'],
    wrongResult: 'When an outer interceptor retried, an absent() result was sent as a body with status 200.',
    isNightlyOnly: true,
    explains: (it) =>
      it.where['handler'] === 'absent' &&
      it.where['binding'] === 'outer retry' &&
      it.before['status'] === 200 &&
      restores(it, ['status', ...content]),
  },
  {
    releases: ['0.4.0'],
    wrongResult: "cache-manager's set left a route stale, and its get did not find the route's entry.",
    // The comparison with 0.3.0 checks the current values.
    explains: ({ where, property }) =>
      String(where['example']).endsWith("set under a route's key") && ['value', 'body'].includes(property),
  },
  {
    releases: ['0.4.0'],
    wrongResult: 'A harmless value on the request prevented every hit, and no option could allow it.',
    explains: ({ where, property }) =>
      String(where['example']).endsWith('request.startTime') && ['hasHits', 'cache-control'].includes(property),
  },

  ...changes('A hit skipped a check in a decorator above @Cached.', {
    'a check above @Cached': rejected,
    // A lookup returns a promise, which the wrapper of a synchronous method does not expect.
    'a check above a synchronous method': { ...rejected, 'office again': lostHit('10'), last: lostHit('10') },
    // Only the first call shows that this method is not synchronous.
    'a check above a method that returns a promise': { ...rejected, 'office again': lostHit('10') },
  }),
  ...changes('A hit skipped a check in a decorator that drops metadata.', { 'a check that drops metadata': rejected }, [
    '0.5.0',
  ]),
  ...changes(
    'A route below a decorator that drops metadata was never cached.',
    { 'a check that drops metadata': { 'office again': ['10', '10 (hit)'], last: ['10', '10 (hit)'] } },
    ['0.3.0', '0.4.0'],
  ),
  ...changes('A caller received the response to the arguments that a wrapper had passed for another caller.', {
    'a wrapper that changes an argument': {
      outside: ['discount (hit)', 'list price'],
      'office again': lostHit('discount'),
      last: lostHit('discount'),
    },
  }),
  {
    releases: upTo050,
    wrongResult: "A hit repeated a wrapper's old output, and the cache's ETag confirmed it with a 304.",
    // Unlike Express, Fastify has no ETag of its own.
    explains: ({ where, property, now }) => {
      const expected: Difference['now'] = { body: 'sale 10', etag: undefined, isRevalidated: false };
      return (
        where['example'] === 'a wrapper that changes the result on Fastify' &&
        property in expected &&
        now[property] === expected[property]
      );
    },
  },

  ...changes('A route served what another route or a service had stored under its key.', {
    'two routes with one key': { label: ['10 (hit)', 'label'], 'label again': ['10 (hit)', 'label (hit)'] },
    "a service's value under a route's key": {
      'after the write': ['raw row (hit)', '10'],
      last: ['raw row (hit)', '10 (hit)'],
    },
  }),
  ...changes("A load took another route's response for its own value.", {
    "a load that reads a route's key": { page: ['label', '10'], 'page again': ['label (hit)', '10 (hit)'] },
  }),
  ...changes(
    "get returned the response to another caller's headers.",
    { 'get of a response for a header': { "another caller's get": ['discount', 'nothing'] } },
    ['0.3.0', '0.5.0'],
  ),
  ...changes(
    "get did not find the response to its own request's headers.",
    { 'get of a response for a header': { 'own get': ['nothing', 'discount'] } },
    ['0.4.0'],
  ),
  // `get` cannot run the route's checks, so it also misses for a caller that would pass them.
  ...changes('get returned a response to a caller that the route rejects.', {
    'get of a response for credentials': hiddenFromGet,
    'get of a guarded response': hiddenFromGet,
    'get of a wrapped response': hiddenFromGet,
  }),
  ...changes(
    "A visitor received a dealer's response.",
    { 'del only if get finds a value': { visitor: ['dealer 10 (hit)', 'visitor 10'] } },
    ['0.3.0'],
  ),
  ...changes(
    'A writer skipped del because its get had missed, and the route stayed stale.',
    { 'del only if get finds a value': { 'after the write': ['dealer 10 (hit)', 'dealer 11'] } },
    ['0.4.0', '0.5.0'],
  ),
  ...changes("A route's response outlived a missed get, so it would stay stale if that caller wrote and skipped del.", {
    'get of a response for a header': removedByGet,
    'get of a response for credentials': removedByGet,
    'get of a guarded response': removedByGet,
    'get of a wrapped response': removedByGet,
    "a load that reads a route's key": { 'label again': lostHit('label') },
  }),

  ...changes('A route stayed stale after a write of a key that its load had read.', {
    'wrap in a route': invalidated,
    'wrap in wrap in a route': invalidated,
    'cache-aside in a route': invalidated,
    'a missed get in a route': { 'after the write': ['nothing (hit)', '11'], last: ['nothing (hit)', '11 (hit)'] },
  }),
  ...changes('A slow read stored its old value after del.', {
    'a slow read through a helper': { 'after the write': ['10', '11'] },
  }),
  ...changes('A route stayed stale if the writer spelled its ID differently.', {
    'an ID in capitals': invalidated,
    'an ID with leading zeros': invalidated,
    'an ID without hyphens': invalidated,
  }),
  ...changes(
    "A key from the application read a route's response.",
    { "a key that names a route's entry": { wrap: [10, 'own value'] } },
    upTo060,
  ),
  ...changes(
    'A route outlived the ttlMs of its wrap.',
    { 'a wrap with ttlMs in a route': { 'plain again': lostHit('10') } },
    upTo060,
  ),
  ...changes(
    "A caller received another caller's token in a response header.",
    { 'a renewed token on a public route': { bob: lostHit('10') } },
    upTo070,
  ),
  ...(hasPostgres
    ? [
        ...changes(
          'A guest received a field that an interceptor hides.',
          { 'an interceptor on a public route with automatic binding': { guest: ['cost (hit)', 'hidden (hit)'] } },
          upTo060,
        ),
        ...changes(
          "Instances removed each other's tokens, and the responses that had used them.",
          { 'a token in a cached route on two instances': { 'first again': ['3', '1 (hit)'], loads: [3, 2] } },
          ['0.6.0'],
        ),
        ...changes('A set after a miss left the old value on the other instances.', {
          'a miss, an update and a set on another instance': { 'first again': ['10', '11'], loads: [2, 3] },
        }),
        ...changes("A followed route stayed stale after an UPDATE, even when the bridge's value had expired.", {
          'the bridge in a followed route': {
            second: lostHit('10'),
            'after the write': ['10 (hit)', '11'],
            last: ['10 (hit)', '11'],
          },
        }),
        ...changes('A followed route or wrap served a value from set, which no UPDATE invalidated.', {
          'set under the key of a followed route': invalidated,
          'set under the key of a followed wrap': { 'after the write': ['10', '11'], last: ['10', '11'] },
        }),
      ]
    : []),
];

function correctionOf(difference: Difference): Correction | undefined {
  return corrections.find(({ releases, explains }) => releases.includes(difference.release) && explains(difference));
}

/** Describes the differences that no correction explains, once for each route and property. */
export function regressions(differences: readonly Difference[]): string[] {
  const descriptions = new Map<string, string>();
  for (const { release, where, property, before, now } of differences.filter((each) => !correctionOf(each))) {
    const id = JSON.stringify([release, property, { ...where, step: undefined, action: undefined }]);
    const [was, is, at] = [before[property], now[property], where].map((value) => JSON.stringify(value));
    if (!descriptions.has(id)) descriptions.set(id, `${property} was ${was} in ${release} and is ${is} at ${at}`);
  }
  return [...descriptions.values()];
}

/** Describes the corrections that explain no difference from one of their releases. */
export function absentCorrections(differences: readonly Difference[]): string[] {
  return corrections
    .filter(({ isNightlyOnly }) => !isNightlyOnly)
    .flatMap((correction) =>
      correction.releases
        .filter((release) => !differences.some((each) => each.release === release && correctionOf(each) === correction))
        .map((release) => `${release}: ${correction.wrongResult}`),
    );
}
