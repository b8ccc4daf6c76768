import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const checkout = join(import.meta.dirname, '../../..');

/** Returns the code block whose opening fence names it, as in `ts [name]`. */
export function exampleIn(page: string, name: string): string {
  const text = readFileSync(join(checkout, page), 'utf8');
  const [, code] = new RegExp(`^\`\`\`\\w+ \\[${name}\\]\\n(.*?)^\`\`\``, 'ms').exec(text) ?? [];
  if (code === undefined) throw new Error(`${page} has no example named [${name}].`);
  return code;
}
