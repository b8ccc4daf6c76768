import { readFileSync } from 'node:fs';

/** Returns the code block whose info string ends with `[name]`. `page` is a path under docs/. */
export function namedBlock(page: string, name: string): string {
  const text = readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8');
  const blocks = [...text.matchAll(/^```\w+ \[([\w-]+)\]\n(.*?)^```/gms)];
  const code = blocks.find(([, found]) => found === name)?.[2];
  if (code === undefined) throw new Error(`docs/${page} has no code block named [${name}].`);
  return code.trim();
}
