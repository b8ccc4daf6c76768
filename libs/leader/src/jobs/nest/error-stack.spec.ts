import { runInNewContext } from 'node:vm';
import { describe, expect, it } from '@jest/globals';
import { loggedStack, storedStack } from './error-stack.js';

const frames = [
  '',
  '    at upload (/app/my files/ftp.js:7:3)',
  '    at Array.map (<anonymous>)',
  '    at async Promise.all (index 0)',
  '    at wasm://wasm/5f1c:wasm-function[1]:0x1a',
  '    at async file:///C:/app/reports.js:9:1',
].join('\n');

/** Returns an error whose stack was formatted before the changes were made. */
function errorWith(message: string, changes: object = {}): Error {
  return Object.assign(new TypeError(message), { stack: `TypeError: ${message}${frames}` }, changes);
}

function unreadable(error: Error, field: string): Error {
  return Object.defineProperty(error, field, {
    get: () => {
      throw new Error('unreadable');
    },
  });
}

describe('the stored stack', () => {
  describe.each([
    'cannot open hunter2',
    'cannot open\nhunter2\n',
    'cannot open\n    at hunter2',
    'cannot open\n    at hunter2\nagain',
    'cannot open\n    at hunter2 12:30:45',
    'cannot open\nError: hunter2\n    at hunter2 (/app/other.js:1:1)\nagain',
  ])('of an error with the message %j', (original) => {
    it.each([
      ['unchanged', original],
      ['redacted', original.replaceAll('hunter2', '***')],
      ['cut to a prefix', 'cannot open'],
      ['replaced', 'failed'],
      ['replaced with more lines', 'a\nb\nc\nd\ne'],
      ['empty', ''],
    ])('has only the current message and the frames if the message is %s', (_, message) => {
      expect(storedStack(errorWith(original, { message }))).toBe(`TypeError${message && `: ${message}`}${frames}`);
    });
  });

  it.each(['hunter2', '***'])('does not repeat a frame that ends the message (the secret is now %s)', (secret) => {
    const quoting = (text: string): string => `failed\n    at https://shop:${text}@host/main.js:1:1`;

    const stack = storedStack(errorWith(quoting('hunter2'), { message: quoting(secret) }));

    expect(stack).toBe(`TypeError: ${quoting(secret)}${frames}`);
  });

  it.each<[string, unknown, string | undefined]>([
    ['a new name', errorWith('jam', { name: 'PrinterError' }), `PrinterError: jam${frames}`],
    ['an empty name', errorWith('jam', { name: '' }), `jam${frames}`],
    ['a code', errorWith('jam', { stack: `TypeError [ERR_X]: hunter2${frames}` }), `TypeError: jam${frames}`],
    ['a source excerpt', errorWith('jam', { stack: `a.js:1\nhunter2\n^\n\nE${frames}` }), `TypeError: jam${frames}`],
    ['appended text', errorWith('jam', { stack: `E${frames}\nhunter2\n    at a.js:1:1` }), `TypeError: jam${frames}`],
    ['a stack without frames', errorWith('jam', { stack: 'hunter2' }), 'TypeError: jam'],
    ['a message that is not a string', errorWith('hunter2', { message: ['hunter2'] }), `TypeError${frames}`],
    ['an unreadable message', unreadable(errorWith('hunter2'), 'message'), `TypeError${frames}`],
    ['a cause', errorWith('jam', { cause: errorWith('no paper') }), `TypeError: jam${frames}`],
    ['no prototype of Error', { message: 'jam', stack: `hunter2${frames}` }, `Error: jam${frames}`],
    ['no stack', errorWith('jam', { stack: undefined }), undefined],
    ['a stack that is not a string', errorWith('jam', { stack: ['hunter2'] }), undefined],
    ['an unreadable stack', unreadable(errorWith('jam'), 'stack'), undefined],
    ['no properties', null, undefined],
  ])('is built from what is valid in a thrown value with %s', (_, thrown, stack) => {
    expect(storedStack(thrown)).toBe(stack);
  });

  describe.each(['Caused by: E', '\ncaused by: E', 'From previous event:'])('with the line %j', (line) => {
    const cause = `\n${line}\n    at other (b.js:1:1)`;
    const appended = { stack: `TypeError: jam${frames}${cause}` };
    const quoting = `jam\nError: x\n    at https://shop:hunter2@host/main.js:1:1${cause}\nend`;

    it("has the error's own frames while the message keeps its lines", () => {
      expect(storedStack(errorWith('jam', appended))).toBe(`TypeError: jam${frames}`);
      expect(storedStack(errorWith(quoting))).toBe(`TypeError: ${quoting}${frames}`);
    });

    it('has no frames if the old message may or may not have included that line', () => {
      expect(storedStack(errorWith('jam', { ...appended, message: 'jam\nagain' }))).toBe('TypeError: jam\nagain');
      expect(storedStack(errorWith(quoting, { message: 'jam' }))).toBe('TypeError: jam');
    });
  });

  it('has at most 1 KiB, and keeps the frames after a long message', () => {
    const stack = storedStack(errorWith('jam', { message: 'é'.repeat(5000) }));

    expect(Buffer.byteLength(JSON.stringify({ stack }))).toBeLessThanOrEqual(1024);
    expect(stack).toContain(frames);
  });

  it("ends at the job's method, but keeps the frame that has thrown", () => {
    const own = '\n    at call (/app/node_modules/@quorumkit/leader/dist/index.js:1:1)';
    const method = '\n    at Reports.write (/app/reports.js:7:3)';
    const stack = `Error${own}${method}${own}\n    at run (node:async_hooks:1:1)`;

    expect(storedStack({ stack })).toBe(`Error${own}${method}`);
    expect(storedStack({ stack: `Error${own}${own}` })).toBe(`Error${own}`);
  });
});

describe('the logged stack', () => {
  const own = `TypeError: jam${frames}`;
  const causedBy = (...messages: string[]): string =>
    messages.map((message) => `\nCaused by: TypeError: ${message}${frames}`).join('');
  const chain = [...'abcde'].reduceRight<unknown>((cause, message) => errorWith(message, { cause }), undefined);
  const cyclic = errorWith('a');
  cyclic.cause = errorWith('b', { cause: cyclic });

  it.each<[string, unknown, string]>([
    ['absent', undefined, ''],
    ['a string', 'hunter2', ''],
    ['a plain object', { message: 'hunter2', stack: `hunter2${frames}` }, ''],
    ['an error with credentials', errorWith('a', { config: { password: 'hunter2' } }), causedBy('a')],
    ['a redacted error', errorWith('hunter2', { message: '***' }), causedBy('***')],
    ['an error with members', errorWith('a', { errors: [errorWith('hunter2')] }), causedBy('a')],
    ['a chain of five errors', chain, causedBy(...'abcd')],
    ['a cycle', cyclic, causedBy('a', 'b')],
    ['an error with an unreadable stack', unreadable(errorWith('a'), 'stack'), '\nCaused by: TypeError: a'],
    ['an error with an unreadable cause', unreadable(errorWith('a'), 'cause'), causedBy('a')],
  ])('gains only names, messages and frames of errors if the cause is %s', (_, cause, appended) => {
    expect(loggedStack(errorWith('jam', { cause }))).toBe(own + appended);
  });

  it.each<[string, unknown]>([
    ['RangeError', runInNewContext('new RangeError("a")')],
    ['TimeoutError', new DOMException('a', 'TimeoutError')],
    ['AggregateError', new AggregateError([new Error('hunter2')], 'a')],
  ])('has the frames of a real %s, from any realm', (name, cause) => {
    const appended = loggedStack(errorWith('jam', { cause }))?.slice(own.length);

    expect(appended).toMatch(new RegExp(`^\\nCaused by: ${name}: a(\\n {4}at .*)+$`));
  });

  it("starts with the error's current name and message, and its frames if it has any", () => {
    const stack = `TypeError [ERR_X]: hunter2${frames}\nQuery: select 1`;
    const cause = errorWith('a');

    expect(loggedStack(errorWith('jam', { stack, cause }))).toBe(own + causedBy('a'));
    expect(loggedStack(errorWith('jam', { stack }))).toBe(own);
    expect(loggedStack(errorWith('jam', { stack: 7, cause }))).toBe(`TypeError: jam${causedBy('a')}`);
    expect([loggedStack('jam'), loggedStack({ stack: 7 })]).toEqual([undefined, undefined]);
  });
});
