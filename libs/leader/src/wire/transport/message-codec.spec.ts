import { describe, expect, it } from '@jest/globals';
import type { Entry, Envelope, LogIndex, Message, ReplicaId, Term } from '@quorumkit/raft';
import * as fc from 'fast-check';
import { MalformedMessageError } from './byte-frame.js';
import { decodeEnvelope, encodeEnvelope } from './message-codec.js';

const number = fc.oneof(fc.maxSafeNat(), fc.constantFrom(0, 1, 2 ** 32 - 1, 2 ** 32, Number.MAX_SAFE_INTEGER));
const position = number as fc.Arbitrary<LogIndex>;
const term = number as fc.Arbitrary<Term>;
const head = { requestId: number, term };
const data = fc.uint8Array({ maxLength: 40 });
// A store id identifies a member's log store. 0 is not generated, because it is equivalent to an absent id.
const storeId = fc.option(fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }), { nil: undefined });
const member = fc.record({
  id: fc.string({ minLength: 1 }) as unknown as fc.Arbitrary<ReplicaId>,
  kind: fc.constantFrom('voter' as const, 'learner' as const, 'returning' as const),
  priority: fc.nat({ max: 1000 }),
  storeId: fc.maxSafeNat(),
  context: fc.string({ unit: 'binary' }),
});
const configuration = fc.option(
  fc
    .uniqueArray(member, { selector: ({ id }) => id, maxLength: 5 })
    .map((members) => ({ members: members.sort((left, right) => (left.id < right.id ? -1 : 1)) })),
  { nil: undefined },
);
const optional = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> => fc.option(value, { nil: undefined });

const appendRequest = fc
  .record({
    ...head,
    prevLogIndex: fc.nat() as unknown as fc.Arbitrary<LogIndex>,
    prevLogTerm: term,
    commitIndex: position,
    parts: fc.array(fc.record({ term, kind: fc.constantFrom<Entry['kind']>('command', 'noop', 'membership'), data }), {
      maxLength: 5,
    }),
  })
  .map(({ parts, ...rest }) => ({
    kind: 'appendRequest' as const,
    ...rest,
    entries: parts.map((part, offset) => ({ index: (rest.prevLogIndex + 1 + offset) as LogIndex, ...part })),
  }));

const message: fc.Arbitrary<Message> = fc.oneof(
  fc.record({ kind: fc.constant('preVoteRequest' as const), ...head, lastLogIndex: position, lastLogTerm: term }),
  fc.record({
    kind: fc.constantFrom('preVoteResponse' as const, 'voteResponse' as const),
    ...head,
    storeId,
    granted: fc.boolean(),
  }),
  fc.record({
    kind: fc.constant('voteRequest' as const),
    ...head,
    lastLogIndex: position,
    lastLogTerm: term,
    leadershipTransfer: fc.boolean(),
  }),
  appendRequest,
  fc.record({
    kind: fc.constant('appendResponse' as const),
    ...head,
    storeId,
    matchIndex: optional(position),
    conflict: optional(fc.record({ index: position, term: optional(term) })),
  }),
  fc.record({ kind: fc.constant('heartbeatRequest' as const), ...head, storeId, commitIndex: position }),
  fc.record({ kind: fc.constantFrom('heartbeatResponse' as const, 'timeoutNowResponse' as const), ...head, storeId }),
  fc.record({ kind: fc.constant('timeoutNowRequest' as const), ...head }),
  fc.record({
    kind: fc.constant('snapshotRequest' as const),
    ...head,
    snapshotIndex: position,
    snapshotTerm: term,
    offset: number,
    totalBytes: number,
    checksum: fc.nat({ max: 2 ** 32 - 1 }),
    chunk: data,
    configuration,
  }),
  fc.record({ kind: fc.constant('snapshotResponse' as const), ...head, storeId, nextOffset: number }),
);
const id = fc.string({ minLength: 1, maxLength: 60, unit: 'grapheme-ascii' }) as unknown as fc.Arbitrary<ReplicaId>;
const envelope: fc.Arbitrary<Envelope> = fc.record({ from: id, to: id, message });

const plain = (value: unknown): unknown =>
  JSON.parse(
    JSON.stringify(value, (_, field: unknown) =>
      field instanceof Uint8Array
        ? [...field]
        : (field as { type?: string })?.type === 'Buffer'
          ? (field as unknown as { data: number[] }).data
          : field,
    ),
  );

describe('message codec', () => {
  it('decodes every encoded message unchanged', async () => {
    await fc.assert(
      fc.property(envelope, (sent) => expect(plain(decodeEnvelope(encodeEnvelope(sent)))).toEqual(plain(sent))),
    );
  });

  // The package's first release decodes only version 1 of the wire format. Preferring that version lets a group that
  // has never changed its members be upgraded one replica at a time.
  it('uses wire format version 2 only for a message with a log store id or a membership configuration, and otherwise version 1', async () => {
    await fc.assert(
      fc.property(envelope, (sent) => {
        const { storeId, configuration: members } = sent.message as {
          readonly storeId?: number;
          readonly configuration?: object;
        };

        expect(encodeEnvelope(sent)[1]).toBe(storeId === undefined && members === undefined ? 1 : 2);
      }),
    );
  });

  it('rejects a message that is truncated at any position', async () => {
    await fc.assert(
      fc.property(envelope, fc.nat(), (sent, cut) => {
        const bytes = encodeEnvelope(sent);

        expect(() => decodeEnvelope(bytes.subarray(0, cut % bytes.length))).toThrow(MalformedMessageError);
      }),
    );
  });

  it('rejects a message with trailing bytes', async () => {
    await fc.assert(
      fc.property(envelope, (sent) =>
        expect(() => decodeEnvelope(Buffer.concat([encodeEnvelope(sent), Buffer.of(0)]))).toThrow(
          MalformedMessageError,
        ),
      ),
    );
  });

  it('either decodes arbitrary bytes or throws a MalformedMessageError, never another error', async () => {
    await fc.assert(
      fc.property(
        envelope,
        fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), { minLength: 1, maxLength: 4 }),
        (sent, changes) => {
          const bytes = encodeEnvelope(sent);
          for (const [at, value] of changes) bytes[at % bytes.length] = value;

          try {
            decodeEnvelope(bytes);
          } catch (error) {
            expect(error).toBeInstanceOf(MalformedMessageError);
          }
        },
      ),
    );
  });

  const rejected: [string, Buffer, RegExp][] = [
    ['empty input', Buffer.alloc(0), /ends after 0 bytes/],
    ['another protocol', Buffer.from('GET / HTTP/1.1'), /does not start with Q/],
    ['another version', Buffer.of(0x51, 3, 0), /version 3 is not supported/],
    ['an unknown kind', Buffer.of(0x51, 1, 99), /unknown message kind/],
  ];
  it.each(rejected)('explains why it rejects %s', (_, bytes, why) => {
    expect(() => decodeEnvelope(bytes)).toThrow(why);
  });
});
