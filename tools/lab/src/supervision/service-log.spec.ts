import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  closeSync,
  existsSync,
  fstatSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { plainLine, ServiceLog } from './service-log.js';

const mebibyte = `${'x'.repeat(1024 * 1024 - 1)}\n`;

describe('the log file of a running process', () => {
  let folder: string;
  let log: ServiceLog;
  /** The standard output of the process. */
  let output: number;
  const path = (name = 'service.log'): string => join(folder, name);
  const read = (name?: string): string => readFileSync(path(name), 'utf8');
  const write = (text: string): void => {
    writeSync(output, text);
    log.forward();
    log.rotate();
  };

  beforeEach(() => {
    folder = temporaryFolder();
    writeFileSync(path(), 'an earlier run\n');
    log = new ServiceLog(folder);
    output = log.openForAppending();
  });

  afterEach(() => {
    closeSync(output);
    log.close();
  });

  it('is copied to service.log.1 and emptied when it exceeds the size limit, so that the process can keep writing without reopening it', () => {
    write('one\n');
    expect([read(), log.lastLines(5)]).toEqual(['an earlier run\none\n', ['one']]);
    write(mebibyte.repeat(10));
    write('two\n');

    expect(read('service.log.1') === `an earlier run\none\n${mebibyte.repeat(10)}`).toBe(true);
    expect([read(), log.lastLines(5)]).toEqual(['two\n', ['two']]);
  });

  it('is emptied even if it cannot be copied', () => {
    mkdirSync(path('service.log.1'));

    expect(() => write(mebibyte.repeat(10))).toThrow(/the old lines are discarded/);

    expect(read()).toBe('');
  });

  it.each([
    ['it was deleted', (): void => rmSync(path())],
    ['its folder was deleted', (): void => rmSync(folder, { recursive: true })],
    ['it was replaced by an empty file', (): void => (writeFileSync(path('new'), ''), renameSync(path('new'), path()))],
  ])('continues in a new file, and frees the space of the old one, after %s [needs POSIX file modes]', (_, remove) => {
    write(mebibyte);

    remove();
    write('one\n');
    expect(fstatSync(output).size).toBe(0);
    write('a second line, longer than the earlier run\n');

    expect(read()).toBe('one\na second line, longer than the earlier run\n');
    expect(log.lastLines(5)).toEqual(['one', 'a second line, longer than the earlier run']);
  });

  it('is still rotated after it was deleted, and the deleted file does not grow [needs POSIX file modes]', () => {
    rmSync(path());

    for (let count = 0; count < 11; count += 1) write(mebibyte);
    write('one\n');

    expect([existsSync(path('service.log.1')), read()]).toEqual([true, 'one\n']);
    expect(fstatSync(output).size).toBe(4);
  });

  it('continues in a new file after it was moved, and the moved file retains its lines and does not grow', () => {
    write('one\n');

    renameSync(path(), path('saved.log'));
    write('');
    write(mebibyte);

    expect(read('saved.log')).toBe('an earlier run\none\n');
    expect(read() === mebibyte).toBe(true);
  });
});

describe('plainLine', () => {
  it.each([
    [
      '{"time":"now","level":"error","message":"the service could not start","failure":"StorageFailedError: The disk is full.\\n    at explain (a.ts:1:2)"}',
      'the service could not start: StorageFailedError: The disk is full.',
    ],
    ['{"time":"now","level":"info","message":"listening","url":"http://127.0.0.1:8082"}', 'listening'],
    ['  TOYS_CSV=my.csv: it must be a file', '  TOYS_CSV=my.csv: it must be a file'],
    ['null', 'null'],
  ])(
    'reduces a JSON log record to its message and error, and leaves any other line unchanged (%s becomes %s)',
    (line, plain) => {
      expect(plainLine(line)).toBe(plain);
    },
  );
});
