import { mutantsIn } from '../../mutants/mutant.js';

const source = 'docs/leader/leadership.md#fencing-tokens';

/** Mutants of the code with which a called service stores fencing tokens. */
export const fences = mutantsIn('libs/leader/src', { source, breaks: 'Fencing' }, [
  {
    name: 'older-fence-admitted',
    description: 'A deposed leader’s call is served.',
    rule: 'A fence of an earlier term is rejected.',
    where: 'nest/fencing/durable-fences',
    edits: [['nest/fencing/reject-fence.ts', 'if (term < seen.highest)', 'if (false)']],
  },
  {
    name: 'any-fence-believed',
    description: 'One implausibly high term locks out every leader.',
    rule: 'A term that is far above the highest known term is rejected.',
    breaks: 'Liveness',
    where: 'nest/fencing/durable-fences',
    edits: [['nest/fencing/reject-fence.ts', 'if (term - seen.highest > seen.termJumpMax)', 'if (false)']],
  },
  {
    name: 'fence-served-before-durable',
    description: 'A restart forgets a term that was served.',
    rule: 'A call with a new term is served only after the term is on disk.',
    where: 'nest/fencing/durable-fences',
    edits: [
      [
        'nest/fencing/durable-fences.ts',
        'while (term > (this.durable.get(group) ?? 0)) await (this.writing ??= this.write());',
        'if (term > (this.durable.get(group) ?? 0)) (this.writing ??= this.write()).catch(() => undefined);',
      ],
    ],
  },
  {
    name: 'overtaken-fence-served',
    description: 'A call is served although a later term arrived while it waited.',
    rule: 'A call’s fence is checked again after the call has waited for the disk.',
    where: 'nest/fencing/durable-fences',
    edits: [
      [
        'nest/fencing/durable-fences.ts',
        'await (this.writing ??= this.write());\n    this.reject(fence);',
        'await (this.writing ??= this.write());',
      ],
    ],
  },
  {
    name: 'fences-checksum-ignored',
    description: 'A corrupt file of fences is accepted.',
    rule: 'A file of fences with a wrong checksum is rejected.',
    where: 'nest/fencing/durable-fences',
    edits: [
      [
        'nest/fencing/durable-fences.ts',
        'return value.checksum === crc32(JSON.stringify(value.highest)) ?',
        'return value.checksum !== undefined ?',
      ],
    ],
  },
  {
    name: 'fence-of-any-group',
    description: 'A fence of another group is accepted.',
    rule: 'A fence of another group is rejected.',
    where: 'nest/leader.module.integration › with @RequireFence',
    edits: [
      [
        'nest/fencing/require-fence.guard.ts',
        'if (fence === undefined || fence.group !== group) {',
        'if (fence === undefined) {',
      ],
    ],
  },
]);
