// Adds the members of a release's exported types to `members.json`:
// `node apps/store-e2e/dist/released/record-members.js <commit or tag>...`
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ExportedMembers, type Members } from './exported-members.js';

const workspace = join(import.meta.dirname, '../../../..');
const fixture = join(workspace, 'apps/store-e2e/src/released/members.json');

function membersAt(commit: string): Members {
  const checkout = mkdtempSync(join(tmpdir(), 'release-'));
  try {
    const archive = execFileSync('git', ['archive', commit, 'libs'], { cwd: workspace, maxBuffer: 1e9 });
    execFileSync('tar', ['-x', '-C', checkout], { input: archive });
    return new ExportedMembers(checkout).list();
  } finally {
    rmSync(checkout, { recursive: true });
  }
}

const recorded = JSON.parse(readFileSync(fixture, 'utf8')) as Members;
for (const commit of process.argv.slice(2))
  for (const [entry, paths] of Object.entries(membersAt(commit))) {
    const merged = { ...recorded[entry] };
    for (const [path, names] of Object.entries(paths))
      merged[path] = [...new Set([...(merged[path]?.split(' ') ?? []), ...names.split(' ')])].sort().join(' ');
    recorded[entry] = Object.fromEntries(Object.entries(merged).sort(([left], [right]) => (left < right ? -1 : 1)));
  }
writeFileSync(fixture, `${JSON.stringify(recorded, undefined, 2)}\n`);
