import { mutantsIn } from '../../mutants/mutant.js';

const source = 'docs/internals/decisions.md#the-log-store-is-an-append-only-file-with-group-commit';

/** Mutants of the code that makes writes durable and handles disk errors. */
export const disk = mutantsIn('libs/leader/src', { source, breaks: 'Durability' }, [
  {
    name: 'acknowledged-before-sync',
    description: 'A batch is acknowledged while it is only in the page cache.',
    rule: 'A batch is acknowledged only after its frame is synced.',
    where: 'log-store/file-log-store › on a simulated disk',
    edits: [
      ['log-store/log-writer.ts', '    if (active.file.writesThrough !== true) await active.file.syncData();\n', ''],
    ],
  },
  {
    name: 'file-renamed-before-sync',
    description: 'A file is renamed before its contents are durable.',
    rule: 'A file that replaces another file is synced before it is renamed.',
    where: 'log-store/crash.integration',
    edits: [['log-store/replace-file.ts', '    await file.syncData();\n  } finally {', '  } finally {']],
  },
  {
    name: 'folder-never-synced',
    description: 'A crash can undo a rename.',
    rule: 'A rename is durable only after its folder is synced.',
    where: 'log-store/crash.integration',
    edits: [
      [
        'log-store/replace-file.ts',
        '  await files.rename(temporary, path);\n  await files.syncFolder(dirname(path));',
        '  await files.rename(temporary, path);',
      ],
    ],
  },
  {
    name: 'recovered-tail-not-rewritten',
    description: 'Recovery trusts pages that the kernel has never written.',
    rule: 'Recovered data is rewritten before it is synced, because the kernel marks pages as clean after a failed fsync.',
    where: 'log-store/crash.integration › does not trust unsynced data',
    edits: [
      [
        'log-store/log-writer.ts',
        'if (tail.lastFrame !== undefined) await writeFully(file, tail.lastFrame.bytes, tail.lastFrame.offset);',
        '',
      ],
    ],
  },
  {
    name: 'recovered-log-not-synced',
    description: 'A recovered log is used without a sync.',
    rule: 'A recovered log is made durable before it is used.',
    where: 'log-store/crash.integration',
    edits: [
      [
        'log-store/log-writer.ts',
        '    await file.syncData();\n    await files.syncFolder(names.folder);\n    await removeFiles(context, leftovers);',
        '    await removeFiles(context, leftovers);',
      ],
    ],
  },
  {
    name: 'failed-sync-forgotten',
    description: 'The log store keeps writing after a failed sync.',
    rule: 'The log store accepts no writes after a failed sync.',
    where: 'log-store/file-log-store',
    edits: [['log-store/file-log-store.ts', '    this.#dead ??= error;\n', '']],
  },
  {
    name: 'failed-append-goes-on',
    description: 'A replica continues without a batch that it failed to write.',
    rule: 'A replica that fails to write a batch stops and reports the error.',
    where: 'group/runtime/replica-driver',
    edits: [['group/runtime/replica-driver.ts', '(error: unknown) => this.fail(error),', '() => undefined,']],
  },
  {
    name: 'failed-disk-lives-on',
    description: 'The process keeps running with a failed disk.',
    rule: 'A process exits when a sync fails.',
    where: 'nest/hosting/failing-disk.integration › EIO',
    edits: [['nest/hosting/leader-groups.ts', '    process.exit(1);\n', '']],
  },
  {
    name: 'failed-sync-tried-again',
    description: 'A failed sync is retried.',
    rule: 'A failed sync is never retried, even if it failed only because the disk was full.',
    where: 'nest/hosting/failing-disk.integration › ENOSPC',
    edits: [
      ['log-store/errors.ts', "error.reason === 'diskFull' && !error.duringSync;", "error.reason === 'diskFull';"],
    ],
  },
  {
    name: 'full-disk-is-final',
    description: 'A full disk stops the log store permanently.',
    rule: 'A write that fails because the disk is full is retried after a delay.',
    breaks: 'Liveness',
    where: 'log-store/full-disk › delays appends until there is space',
    edits: [
      [
        'log-store/file-log-store.ts',
        "if (!isOutOfSpace(error) || this.#state !== 'open') throw error;",
        'throw error;',
      ],
    ],
  },
  {
    name: 'full-disk-takes-entries',
    description: 'Entries pile up in memory while the disk is full.',
    rule: 'A replica with a full disk accepts no entries.',
    breaks: 'Bounds',
    where: 'group/runtime/disk-faults.integration › makes the leader transfer leadership',
    edits: [['group/runtime/replica-driver.ts', 'if (this.appendsHeld && needsDisk(message))', 'if (false)']],
  },
  {
    name: 'full-disk-campaigns',
    description: 'A replica with a full disk starts elections.',
    rule: 'A replica with a full disk does not start an election.',
    breaks: 'Liveness',
    where: 'group/runtime/disk-faults.integration › keeps a replica from campaigning',
    edits: [
      [
        'group/runtime/replica-driver.ts',
        "return this.quiet || (this.appendsHeld && this.status().role !== 'leader');",
        'return this.quiet;',
      ],
    ],
  },
  {
    name: 'full-disk-leads-on',
    description: 'A leader with a full disk remains the leader.',
    rule: 'A leader with a full disk transfers leadership.',
    breaks: 'Liveness',
    where: 'group/runtime/disk-faults.integration › makes a single-member group step down',
    edits: [['group/runtime/leadership-transfer.ts', "if (this.storeCondition !== 'writable') {", 'if (false) {']],
  },
  {
    name: 'full-disk-accepts',
    description: 'A leader with a full disk accepts proposals.',
    rule: 'A leader with a full disk rejects proposals.',
    breaks: 'Liveness',
    where: 'group/runtime/disk-faults.integration › makes the leader reject proposals immediately',
    edits: [
      [
        'group/replicated-log/group-log.ts',
        "replica.status?.role !== 'leader' || replica.storeCondition !== 'writable'",
        "replica.status?.role !== 'leader'",
      ],
    ],
  },
  {
    name: 'fsync-limit-not-passed-on',
    description: 'The sync latency limit is not passed to the Raft core.',
    rule: 'The Raft core uses the group’s sync latency limit to detect slow disks.',
    breaks: 'Liveness',
    where: 'group/runtime/disk-faults.integration › that stalls repeatedly',
    edits: [['group/runtime/raft-member.ts', ', slowFsyncMs: config.limits.slowFsyncMs', '']],
  },
  {
    name: 'transfer-retried-without-backoff',
    description: 'Failed leadership transfers are retried at a constant rate.',
    rule: 'A failed leadership transfer is retried with increasing delays.',
    breaks: 'Liveness',
    where: 'group/runtime/disk-faults.integration › whose successor cannot take over',
    edits: [
      ['group/runtime/retry-pause.ts', 'this.at = now + firstMs * 2 ** Math.min(this.failures, doublingsMax);', ''],
    ],
  },
  {
    name: 'sent-before-durable',
    description: 'The driver sends every message immediately.',
    rule: 'The driver sends a message only after the batch that it depends on is durable.',
    where: 'group/runtime/replica-driver',
    edits: [
      [
        'group/runtime/replica-driver.ts',
        '      else this.withhold(envelope);',
        '      else ports.transport.send(envelope);',
      ],
    ],
  },
  {
    name: 'withheld-without-bound',
    description: 'Responses pile up while the disk is slow.',
    rule: 'The number of responses that wait for the disk is limited.',
    breaks: 'Bounds',
    where: 'group/runtime/replica-driver',
    edits: [['group/runtime/replica-driver.ts', 'if (this.withheld.length <= withheldMax) return;', 'return;']],
  },
]);
