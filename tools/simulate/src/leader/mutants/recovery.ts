import { mutantsIn } from '../../mutants/mutant.js';

const source = 'docs/internals/decisions.md#the-log-store-is-an-append-only-file-with-group-commit';

/** Mutants of the code that locks a data directory and recovers its log. */
export const recovery = mutantsIn('libs/leader/src', { source, breaks: 'Durability' }, [
  {
    name: 'frame-checksum-ignored',
    description: 'A corrupt frame is read as data.',
    rule: 'A frame is valid only if its checksum matches.',
    where: 'log-store/format/frame',
    edits: [
      ['log-store/format/frame.ts', 'return isIntact ? end : undefined;', 'return isIntact || true ? end : undefined;'],
    ],
  },
  {
    name: 'frame-of-any-segment',
    description: 'A frame of another segment is read as data.',
    rule: 'A frame is valid only in the segment that it was written for.',
    where: 'log-store/format/frame',
    edits: [
      ['log-store/format/frame.ts', 'crc32(frame.subarray(0, 12), salt)', 'crc32(frame.subarray(0, 12), salt * 0)'],
    ],
  },
  {
    name: 'frame-of-any-place',
    description: 'A misplaced frame is read as data.',
    rule: 'A frame is valid only at the offset that it was written for.',
    where: 'log-store/format/frame',
    edits: [['log-store/format/frame.ts', '|| file.readUInt32LE(offset + 8) !== offset', '']],
  },
  {
    name: 'torn-tail-refused',
    description: 'A log store does not open after a crash during a write.',
    rule: 'A write that a crash interrupted is not treated as corruption.',
    breaks: 'Liveness',
    where: 'log-store/recovery/damage.integration › torn at any byte',
    edits: [
      [
        'log-store/format/frame.ts',
        "return { frames, end: offset, rest: { kind: 'torn', bytes: used - offset } };",
        "return { frames, end: offset, rest: { kind: 'broken', nextFrame: used } };",
      ],
    ],
  },
  {
    name: 'torn-tail-kept',
    description: 'Half a frame stays in the log.',
    rule: 'Recovery truncates the partial write that a crash left behind.',
    where: 'log-store/recovery/damage.integration › interrupted a long write',
    edits: [['log-store/log-writer.ts', '      await file.truncate(tail.end);\n', '']],
  },
  {
    name: 'damage-cut-off',
    description: 'Everything after a corrupt frame is discarded.',
    rule: 'Corruption before an intact frame is an error, and the log is not truncated.',
    where: 'log-store/recovery/damage.integration › precedes an intact frame',
    edits: [
      [
        'log-store/format/frame.ts',
        "if (nextFrame !== undefined) return { frames, end: offset, rest: { kind: 'broken', nextFrame } };",
        '',
      ],
    ],
  },
  {
    name: 'note-not-read',
    description: 'A log that has lost acknowledged frames opens.',
    rule: 'A log that ends before the recorded acknowledged position is corrupt.',
    where: 'log-store/recovery/damage.integration › in the very last frame',
    edits: [
      [
        'log-store/recovery/recover-log.ts',
        'acknowledged.segment === place.number && acknowledged.offset > end',
        'acknowledged.segment === place.number && acknowledged.offset < 0',
      ],
    ],
  },
  {
    name: 'lost-segment-accepted',
    description: 'A log opens without its last segments.',
    rule: 'A log without its last segments is corrupt.',
    where: 'log-store/recovery/damage.integration › reports a missing segment',
    edits: [
      [
        'log-store/recovery/recover-log.ts',
        'if (acknowledged === undefined || last === undefined || lastNumber === undefined) return;',
        'return;',
      ],
    ],
  },
  {
    name: 'shortened-segment-accepted',
    description: 'A log opens with a shortened segment.',
    rule: 'Each segment records the length of the previous segment.',
    where: 'log-store/recovery/damage.integration › whose last frame is gone',
    edits: [
      [
        'log-store/recovery/recover-log.ts',
        'if (previous !== undefined && header.previousEnd !== previous.end) {',
        'if (false) {',
      ],
    ],
  },
  {
    name: 'segments-of-two-logs',
    description: 'Segments of different logs are joined.',
    rule: 'A segment begins where the previous segment ended.',
    where: 'log-store/recovery/log-replay',
    edits: [['log-store/recovery/log-replay.ts', '    if (agrees) return;\n', '    return;\n']],
  },
  {
    name: 'snapshot-checksum-ignored',
    description: 'A corrupt snapshot is restored.',
    rule: 'A snapshot is valid only if its checksum matches.',
    where: 'log-store/recovery/damage.integration › any single bit of any file',
    edits: [['log-store/recovery/recover-log.ts', 'if (!isSnapshotData(data, ref)) {', 'if (false) {']],
  },
  {
    name: 'later-format-set-aside',
    description: 'The log of a later release is set aside.',
    rule: 'A log that a later release wrote is not treated as corrupt.',
    where: 'log-store/recovery/set-aside',
    edits: [
      [
        'log-store/file-log-store.ts',
        "damage instanceof StorageDamagedError && damage.reason !== 'unknownFormat'",
        'damage instanceof StorageDamagedError',
      ],
    ],
  },
  {
    name: 'set-aside-undecided',
    description: 'A crash leaves a log half set aside.',
    rule: 'The decision to set a corrupt log aside is made durable before any file is moved.',
    where: 'log-store/recovery/set-aside',
    edits: [
      [
        'log-store/recovery/set-aside.ts',
        '  await replaceFileAgain(files, path, encode(decided), LogFiles.temporary(path));\n',
        '',
      ],
    ],
  },
  {
    name: 'only-copy-set-aside',
    description: 'The only copy of the data is set aside.',
    rule: 'A group of one never sets its log aside, because no other member has the data.',
    where: 'nest/leader.module.integration › does not start with a corrupted log',
    edits: [
      [
        'group/options/parse-group-options.ts',
        "options.members.length === 1 && options.joining === undefined ? 'refuse' :",
        "options.members.length === 0 && options.joining === undefined ? 'refuse' :",
      ],
    ],
  },
  {
    name: 'lock-of-running-process-taken',
    description: 'A second process takes a folder that is in use.',
    rule: 'A folder belongs to one running process.',
    breaks: 'Identity',
    where: 'log-store/lock/folder-lock › while the holder lives',
    edits: [['log-store/lock/folder-lock.ts', "if (verdict === 'dead') {", "if (verdict !== 'elsewhere') {"]],
  },
  {
    name: 'lock-of-another-host-taken',
    description: 'A process breaks the lock of another machine.',
    rule: 'A lock holder that cannot be checked is assumed to be running.',
    breaks: 'Identity',
    where: 'log-store/lock/folder-lock › that another host holds',
    edits: [['log-store/lock/folder-lock.ts', "if (verdict === 'dead') {", "if (verdict !== 'alive') {"]],
  },
  {
    name: 'lock-not-rechecked',
    description: 'Two processes that take the lock concurrently both continue.',
    rule: 'A process checks again after it creates its lock, and withdraws if another lock has a higher number.',
    breaks: 'Identity',
    where: 'log-store/lock/folder-lock',
    edits: [['log-store/lock/folder-lock.ts', 'if (Math.max(...after) !== mine) {', 'if (false) {']],
  },
  {
    name: 'lock-numbers-begin-again',
    description: 'A lock number is reused.',
    rule: 'Lock numbers are never reused.',
    breaks: 'Identity',
    where: 'log-store/lock/folder-lock › found the holder dead but then stalled',
    edits: [
      [
        'log-store/lock/folder-lock.ts',
        '    await options.files.rename(releasedPath(options, number), lockPath(options, number));',
        '    await options.files.remove(releasedPath(options, number));\n    await options.files.remove(lockPath(options, number));',
      ],
    ],
  },
  {
    name: 'pid-names-a-process',
    description: 'An unrelated process that reuses a crashed holder’s pid keeps the folder locked.',
    rule: 'A process that reuses a pid is not mistaken for the lock holder.',
    breaks: 'Liveness',
    where: 'log-store/lock/classify-holder',
    edits: [
      [
        'log-store/lock/classify-holder.ts',
        "return isSameRun ? 'alive' : 'dead';",
        "return isSameRun || true ? 'alive' : 'dead';",
      ],
    ],
  },
]);
