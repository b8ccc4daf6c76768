// Prints the result of `.ci/run` or `npm run prove`. The arguments are its time in seconds and the parts that must pass.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { printCount, readCounts } from './test-count.mjs';

const failureLengthMax = 3000;
const [totalSeconds, ...required] = process.argv.slice(2);
const folder = process.env.CHECK_RESULTS;
const counts = readCounts(
  readdirSync(folder)
    .filter((name) => name.endsWith('.json'))
    .map((name) => join(folder, name)),
);
const parts = readFileSync(join(folder, 'parts'), 'utf8')
  .trim()
  .split('\n')
  .map((line) => line.split(' '))
  .map(([name, status, seconds]) => ({ name, seconds, hasPassed: status === '0' }));
const missing = required.filter((name) => !parts.some((part) => part.name === name));
const files = counts.flatMap((count) => count.files).sort((one, other) => other.ms - one.ms);
const failures = files.filter(({ failureMessage }) => failureMessage);

/** @type {(seconds: number | string, text: string) => void} */
const printTime = (seconds, text) => console.log(`${String(seconds).padStart(6)} s  ${text}`);

// A CI service may keep only the end of a long log.
for (const { path, failureMessage } of failures)
  console.log(`\n${path}\n${stripVTControlCharacters(failureMessage).slice(0, failureLengthMax)}`);
if (files.length > 0) console.log('\nSlowest files:');
for (const { ms, path } of files.slice(0, 10)) printTime(Math.round(ms / 1000), path);
console.log('\nParts:');
for (const { seconds, name, hasPassed } of parts) printTime(seconds, hasPassed ? name : `${name} FAILED`);
printTime(totalSeconds, 'from start to end\n');
for (const { path } of failures) console.log(`Failed: ${path}`);
if (missing.length > 0) console.log(`Not run: ${missing.join(', ')}`);

// These parts report no tests, so each counts as one check.
const otherChecks = parts
  .filter(({ name, hasPassed }) => /^docs$|-mutants$/.test(name) && hasPassed)
  .map(() => ({ passed: 1, failed: 0, skipped: 0, unmetRequirements: [] }));
const hasPassed = missing.length === 0 && parts.every((part) => part.hasPassed);
printCount([...counts, ...otherChecks], { hasPassed, allowsSkips: false });
