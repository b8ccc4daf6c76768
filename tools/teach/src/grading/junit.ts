import { writeFileSync } from 'node:fs';
import { UsageError } from '@toystore/simulate/command-line/usage-error';
import { typedPath } from './typed-path.js';

export interface TestCase {
  readonly suite: string;
  readonly name: string;
  readonly failure?: { readonly promise: string; readonly text: string } | undefined;
  /** Why the test has no result. */
  readonly skipped?: string | undefined;
}

export function junitReport(command: string, tests: readonly TestCase[], note?: string): string {
  const count = (outcome: 'failure' | 'skipped'): number => tests.filter((test) => test[outcome] !== undefined).length;
  const counts = `name="${command}" tests="${tests.length}" failures="${count('failure')}" errors="0" skipped="${count('skipped')}"`;
  const body = tests.map(({ suite, name, failure, skipped }) => {
    const head = `    <testcase classname="${command}.${suite}" name="${escaped(name)}"`;
    if (skipped !== undefined) return `${head}><skipped message="${escaped(skipped)}"/></testcase>`;
    if (failure === undefined) return `${head}/>`;
    return `${head}><failure message="${escaped(failure.promise)}">${escaped(failure.text)}</failure></testcase>`;
  });
  if (note !== undefined) body.push(`    <system-out>${escaped(note)}</system-out>`);
  const lines = [`<testsuites ${counts}>`, `  <testsuite ${counts}>`, ...body, '  </testsuite>', '</testsuites>'];
  return `<?xml version="1.0" encoding="UTF-8"?>\n${lines.join('\n')}\n`;
}

export function writeReport(typed: string, text: string): void {
  try {
    writeFileSync(typedPath(typed), text);
  } catch (error) {
    throw new UsageError(
      `The tests ran, but the report was not written (${String(error)}). Give --junit another file.`,
    );
  }
}

/** Escapes text for XML. A student's output may contain control characters, most of which XML cannot represent. */
function escaped(text: string): string {
  return text
    .replaceAll(/(?!\n)[\p{Cc}\p{Cs}\ufffe\uffff]/gu, ' ')
    .replaceAll(/[<>&"]/g, (character) => `&#${character.charCodeAt(0)};`);
}
