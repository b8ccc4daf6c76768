// Adds up the counts that Jest's runs have written.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeSkips } from './jest/platforms.js';

const root = join(import.meta.dirname, '../..');
const filesIn = (folder) => (existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : []);

export function countFiles() {
  const projects = ['apps', 'libs', 'tools'].flatMap((group) => filesIn(join(root, group)));
  return projects
    .flatMap((project) => filesIn(join(project, 'test-results')))
    .filter((file) => /counts-.*\.json$/.test(file));
}

export const readCounts = (files) => files.map((file) => JSON.parse(readFileSync(file, 'utf8')));

/** Prints `N passed, N failed` and sets the exit code. A failed build or lint counts as one failure. */
export function printCount(counts, { hasPassed, allowsSkips = true }) {
  const [passed, failed, skipped] = ['passed', 'failed', 'skipped'].map((kind) =>
    counts.reduce((sum, count) => sum + count[kind], 0),
  );
  const unmet = counts.flatMap(({ unmetRequirements }) => unmetRequirements);
  process.stdout.write(describeSkips(unmet));
  if (skipped > unmet.length)
    console.log(
      `Skipped: ${skipped - unmet.length} for lack of Chromium, PostgreSQL, etcd or another program. See docs/contributing/testing.md.`,
    );
  const isGreen = hasPassed && failed === 0 && passed > 0 && (allowsSkips || skipped === 0);
  console.log(`${passed} passed, ${isGreen ? 0 : Math.max(failed, 1)} failed`);
  process.exitCode = isGreen ? 0 : 1;
}
