import { normalized } from './normalized.js';

/** Returns a header or a cell in the form in which it is compared: lower case, without Latin accents or underscores. */
export function folded(text: string): string {
  if (text === '') return text;
  const lower = text.toLowerCase();
  const plain = /^[ -~]*$/.test(lower) ? lower : withoutAccents(lower).replaceAll('’', "'");
  return plain.replace(/[\s_]+/g, ' ').trim();
}

function withoutAccents(text: string): string {
  const stripped = normalized(text, 'NFKD').replace(/[\u0300-\u036f]/g, '');
  // These letters have no decomposition. The Turkish ı must match its capital, which is I.
  return normalized(stripped, 'NFC').replaceAll('ł', 'l').replaceAll('ı', 'i');
}

/** Compares two texts that `folded` has normalized. A `*` in the pattern matches any characters. */
export function matchesPattern(pattern: string, text: string): boolean {
  if (!pattern.includes('*')) return pattern === text;
  const [first = '', ...inner] = pattern.split('*');
  const last = inner.pop() ?? '';
  if (!text.startsWith(first)) return false;
  let position = first.length;
  for (const part of inner) {
    const found = text.indexOf(part, position);
    if (found === -1) return false;
    position = found + part.length;
  }
  return text.length - last.length >= position && text.endsWith(last);
}
