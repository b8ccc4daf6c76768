import type { SnapshotParts } from '@quorumkit/leader';

export class PartsInMemory implements SnapshotParts {
  readonly kept = new Map<string, Uint8Array>();

  keep(bytes: Uint8Array): string {
    for (const [name, known] of this.kept) if (known === bytes) return name;
    this.kept.set(`part ${this.kept.size}`, bytes);
    return `part ${this.kept.size - 1}`;
  }

  read(name: string): Uint8Array {
    return Uint8Array.from(this.kept.get(name) ?? []);
  }
}
