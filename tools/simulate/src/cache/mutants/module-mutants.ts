import { mutantsIn } from '../../mutants/mutant.js';

const renewer = 'lease/lease-renewer.js';
const publisher = 'publishing/cache-publisher.js';
const readThrough = 'serving/read-through.js';

/** Planted bugs in the modules that execute the decisions of the cache's core. */
export const moduleMutants = mutantsIn(
  'libs/cache/dist',
  { source: 'docs/cache/services.md#invalidation-by-another-service', breaks: 'Fresh Reads' },
  [
    {
      name: 'starts the lease when the lease renewer receives the response',
      description: 'The lease renewer starts the lease when the response arrives.',
      rule: 'A lease starts when the cache requested it, not when the response arrived.',
      edits: [
        [
          renewer,
          'applyLeaseResponse(state, { session, sentAt,',
          'applyLeaseResponse(state, { session, sentAt: scheduler.now(),',
        ],
      ],
    },
    {
      name: 'skips the invalidations in a heartbeat response',
      description: 'A cache skips the invalidations in a heartbeat response.',
      rule: 'A cache applies an invalidation before it acknowledges the invalidation.',
      edits: [
        [
          'core/cache-session.js',
          'for (const { key, sequence } of response.invalidations) {',
          'for (const { key, sequence } of []) {',
        ],
      ],
    },
    {
      name: 'acknowledges invalidations before receiving them',
      description: 'A heartbeat acknowledges invalidations that the cache has not received.',
      rule: 'A cache acknowledges only what it has applied.',
      edits: [
        [
          renewer,
          'acknowledged: this.acknowledge }',
          "acknowledged: ['tux', 'fox', 'owl'].map((name) => ({ key: `products/${name}`, sequence: 1_000_000 })) }",
        ],
      ],
    },
    {
      name: 'responds to a DELETE before applying it',
      description: 'An entry is still cached after the response to its DELETE.',
      rule: 'A cache applies an invalidation before it acknowledges the invalidation.',
      edits: [
        [
          'invalidation/invalidation.controller.js',
          'const applied = outsideScopes(() => this.cache.invalidate(key, version));',
          "this.cache.runtime.scheduler.after(1, () => this.cache.invalidate(key, version)); const applied = 'raised';",
        ],
      ],
    },
    {
      name: 'treats a failed DELETE as acknowledged',
      description: 'A failed DELETE counts as acknowledged, and the sale completes.',
      rule: 'Only a response with status 204 acknowledges a DELETE.',
      edits: [
        ['publishing/subscriber-calls.js', 'if (response.status !== 204)', 'if (false)'],
        [
          'publishing/subscriber-calls.js',
          "return { kind: 'failed', why: error instanceof Error ? error.message : String(error) };",
          "return { kind: 'acknowledged' };",
        ],
      ],
    },
    {
      name: 'ignores the recorded lease duration after a restart',
      description: 'An owner that restarts with a shorter lease duration acknowledges sales too early.',
      rule: 'A restarted owner waits for the longest lease duration that it has recorded.',
      edits: [[publisher, 'this.open(epoch, { graceMs });', 'this.open(epoch);']],
    },
    {
      name: 'grants a lease before recording its duration',
      description: 'A restarted owner does not know the duration of its earlier leases.',
      rule: 'The owner records the lease duration before it grants a lease.',
      edits: [[publisher, 'if (longestMs !== recordedMs)', 'if (false)']],
    },
    {
      name: 'resolves a mutation when its DELETEs are sent',
      description: 'A sale is acknowledged while its DELETE requests are still in flight.',
      rule: 'A write waits until each cache has acknowledged the invalidation or its lease has expired.',
      edits: [
        [
          publisher,
          'this.thisTick.push({ mutation, keys, sequence, awaited });',
          'this.thisTick.push({ mutation, keys, sequence, awaited: false });',
        ],
      ],
    },
    {
      name: 'ignores the version that the client requires',
      description: 'The interceptor ignores the version that the client requires.',
      rule: 'A cache serves an entry only if it is at least as new as the version that the client requires.',
      edits: [
        [
          'interceptor/route-call.js',
          'const minimum = parseMinimumVersion(this.request.headers[runtime.config.minimumVersionHeader]);',
          'const minimum = undefined;',
        ],
      ],
    },
    {
      name: 'serves a shared load without checking its version',
      description: 'A buyer shares a load that began before their own order.',
      rule: 'A shared load must be at least as new as the version that the client requires.',
      edits: [[readThrough, 'if (request.round === 2 ||', 'if (true ||']],
    },
    {
      name: 'starts a load without a lease while requests can still join it',
      description: 'Requests join a load without a lease after it has already read its value.',
      rule: 'Without a lease, a request can join a load only before the load starts.',
      edits: [
        [readThrough, 'turn.then((waitMs)', 'Promise.resolve().then((waitMs)'],
        [readThrough, 'this.waitFor(state.lanes.get(ticket.key)?.running,', 'Promise.resolve('],
      ],
    },
    {
      name: 'keeps using a session that the owner has ended',
      description: 'A cache never registers again.',
      rule: 'A cache whose session is no longer valid begins a new session.',
      breaks: 'Liveness',
      edits: [
        [
          renewer,
          'return this.loseSession(sentAt);\n        const renewal',
          'return this.untilNext(sentAt);\n        const renewal',
        ],
      ],
    },
  ],
);
