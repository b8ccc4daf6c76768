import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const checkout = join(import.meta.dirname, '../../..');

/** Returns the examples of a page that begin with an import, and are therefore complete programs. */
export function programsIn(page: string): readonly string[] {
  const programs = examplesIn(page).filter((code) => code.startsWith('import '));
  if (programs.length === 0) throw new Error(`${page} has no example that is a whole program.`);
  return programs;
}

export function exampleWith(page: string, text: string): string {
  const [example, ...others] = examplesIn(page).filter((code) => code.includes(text));
  if (example === undefined || others.length > 0) throw new Error(`${page} must have one example with "${text}".`);
  return example;
}

function examplesIn(page: string): readonly string[] {
  const text = readFileSync(join(checkout, page), 'utf8');
  return [...text.matchAll(/```(?:ts|js|sql)\n(.*?)```/gs)].map(([, code = '']) => code);
}
