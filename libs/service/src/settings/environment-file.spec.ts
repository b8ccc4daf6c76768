import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readEnvironmentFile } from './environment-file.js';

describe('readEnvironmentFile', () => {
  let folder: string;
  beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'lab-env-'))));
  afterEach(() => rmSync(folder, { recursive: true }));

  function read(content: string | Buffer, format: 'systemd' | 'dotenv' = 'systemd') {
    writeFileSync(join(folder, 'store.env'), content);
    return readEnvironmentFile(join(folder, 'store.env'), format);
  }

  const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

  it.each<[string, string | Buffer]>([
    ['a UTF-8 byte-order mark', '\uFEFFA=1\nB=ü'],
    ['UTF-16 with CRLF', utf16('\uFEFFA=1\r\nB=ü\r\n')],
    ['big-endian UTF-16', utf16('\uFEFFA=1\nB=ü').swap16()],
    ['CR line endings', 'A=1\rB=ü\r'],
    ['whitespace-only lines', ' \t\nA=1\n  \nB=ü'],
    ['comments', "; it's a comment\nA=1 # one\n  # A=2\n;A=3\nB='ü' # two"],
    ['a comment in Windows-1252', Buffer.concat([Buffer.from('# für\n', 'latin1'), Buffer.from('A=1\nB=ü')])],
    ['export prefixes and extra whitespace', 'export A=1\n  export\tB = "ü" '],
    ['a repeated name', 'A=0\nB=ü\nA=1'],
  ])('reads every setting of a file with %s', (_, content) => {
    expect(read(content)).toEqual({ A: '1', B: 'ü' });
    expect(read(content, 'dotenv')).toEqual({ A: '1', B: 'ü' });
  });

  it.each([
    ['order-1=http://a:1;1,order-2=http://b:1;2', 'order-1=http://a:1;1,order-2=http://b:1;2'],
    ['#se#cret', '#se#cret'],
    ['" a # b "', ' a # b '],
    [String.raw`"a\"b\\c\new"`, String.raw`a"b\c\new`],
    [String.raw`'C:\toys\'`, 'C:\\toys\\'],
    [String.raw`C:\new\secret`, String.raw`C:\new\secret`],
    ['`a`', 'a'],
    ['"a\r\n# b"', 'a\n# b'],
    ['$HOME', '$HOME'],
    [' # none', ''],
  ])(
    "in the systemd format, strips a value's quotes and comment but keeps characters such as ; and $ literal: %s",
    (written, value) => {
      expect(read(`A=${written}\nB=2`)).toEqual({ A: value, B: '2' });
    },
  );

  it.each([
    ['A=off#comment', 'off'],
    ['A: off', 'off'],
    ['A="se#cret" # comment', 'se#cret'],
    ['A=$HOME', '$HOME'],
    [String.raw`A="a\nb\\c\"d"`, 'a\nb\\\\c\\"d'],
    [String.raw`A='a\nb'`, String.raw`a\nb`],
    [String.raw`A="C:\toys\"`, 'C:\\toys\\'],
    ['A=C:\\toys\\', 'C:\\toys\\'],
  ])('parses the line %s as dotenv does', (line, value) => {
    expect(read(`${line}\nB=2`, 'dotenv')).toEqual({ A: value, B: '2' });
  });

  it.each<[string | Buffer, string]>([
    ['hunter2', 'not a setting'],
    ['SECRET: hunter2', 'not a setting'],
    ['$env:SECRET="hunter2"', 'not a setting'],
    ['SECRET="hunter2\nB=2', 'no closing quote'],
    ['SECRET="hunter2\nB="2"', 'after the closing quote'],
    ['SECRET=hunter2\\\nB=2', 'ends with a backslash'],
    [utf16('SECRET=hunter2'), 'mixes encodings'],
    [Buffer.from('SECRET=hunter2ü', 'latin1'), 'not valid UTF-8'],
  ])('rejects the line %j with an error that gives the line number but not the line’s content', (line, problem) => {
    const reading = (): unknown => read(Buffer.concat([Buffer.from('A=1\r\n\r\n'), Buffer.from(line)]));

    expect(reading).toThrow(new RegExp(`^Line 3 of .*store.env is invalid: .*${problem}`));
    expect(reading).not.toThrow('hunter2');
  });

  it('throws an error that names the file when the file cannot be read', () => {
    expect(() => readEnvironmentFile('/no/such/store.env', 'systemd')).toThrow(
      /settings in \/no\/such\/store.env cannot be read/,
    );
  });
});
