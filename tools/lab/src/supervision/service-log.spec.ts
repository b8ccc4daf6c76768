import { describe, expect, it } from '@jest/globals';
import { closeSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { lastLogLines, openServiceLog, plainLine, rotateServiceLog } from './service-log.js';

describe('the log file of a running process', () => {
  it('is copied to service.log.1 and emptied when it exceeds the size limit, so that the process can keep writing without reopening it', () => {
    const folder = temporaryFolder();
    const log = openServiceLog(folder);
    const read = (name: string) => readFileSync(join(folder, name), 'utf8');

    writeSync(log.fd, 'one\n');
    rotateServiceLog(folder, 10);
    expect(read('service.log')).toBe('one\n');
    writeSync(log.fd, 'two and three\n');
    rotateServiceLog(folder, 10);
    writeSync(log.fd, 'four\n');

    expect([read('service.log.1'), read('service.log')]).toEqual(['one\ntwo and three\n', 'four\n']);
    expect(lastLogLines(folder, 9, 5)).toEqual(['four']);
    closeSync(log.fd);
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
