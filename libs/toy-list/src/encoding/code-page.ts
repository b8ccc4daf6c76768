import { type Choice, quoted, ToyListError } from '../toys-problem.js';

/**
 * The Windows code pages of Europe and the Americas. Pages of the same region map most non-ASCII bytes to the same
 * letters.
 */
const windowsPages = ['windows-1252', 'windows-1250', 'windows-1254', 'windows-1257', 'windows-1251', 'windows-1253'];
/** Further encodings that an error offers. */
const otherPages = ['macintosh', 'shift_jis', 'gbk', 'big5', 'euc-kr'];

const wanted =
  'in UTF-8: save it again as "CSV UTF-8", or say which encoding it has, such as windows-1252 ' +
  '(TOYS_CSV_ENCODING, or --encoding of an import)';

/**
 * Patterns that indicate that a text was decoded with the wrong code page. A statistical detector would need more text
 * than a toy list has: given only a few names, it classifies every language as Western European.
 */
const misreadings: readonly RegExp[] = [
  // Signs of the wrong code page: control characters, undecodable bytes, or symbols that no name has, such as `±≥∫`.
  /[\u0080-\u009f\ufffdƒˆ˜]|(?![\p{ASCII}×])\p{Sm}/u,
  // A sign of the wrong code page: two scripts in one word, as in `cafй`.
  /\p{Script=Latin}[\p{Script=Cyrillic}\p{Script=Greek}]|[\p{Script=Cyrillic}\p{Script=Greek}]\p{Script=Latin}/u,
  // A sign of the wrong code page: a non-ASCII capital letter after a lower-case letter, as in `cafÈ`.
  /\p{Ll}(?![A-Z])\p{Lu}/u,
  // A sign of the wrong code page: a symbol inside a word, as in `Teddyb„r`.
  /\p{L}[^\p{ASCII}\p{L}\p{M}\u00a0\u00ad’‘–—·®™©°]\p{L}/u,
  // A sign of the wrong code page: a word in Latin script without any ASCII letter, as in `ìåäâåäü`.
  /(?<!\p{L})(?:(?![A-Za-z])\p{Script=Latin}){3,64}(?!\p{L})/u,
];

/**
 * Decodes text in an unknown code page. It succeeds if all code pages that give a plausible text give the same text.
 *
 * @throws ToyListError if no text is plausible, or if several are: `chèvre` and `chčvre` have the same bytes
 */
export function readCodePage(bytes: Uint8Array): string {
  const readings = new Map<string, string>();
  for (const page of windowsPages) {
    const text = new TextDecoder(page).decode(bytes);
    if (!readings.has(text) && !misreadings.some((sign) => sign.test(text))) readings.set(text, page);
  }
  const [first, second] = readings;
  if (first !== undefined && second !== undefined)
    throw new ToyListError({ where: firstDifference(first, second), wanted, choices: encodingChoices(bytes) });
  if (first !== undefined) return first[0];
  const macintosh = new TextDecoder('macintosh').decode(bytes);
  if (!misreadings.some((sign) => sign.test(macintosh))) return macintosh;
  throw new ToyListError({ where: firstInvalidUtf8Line(bytes), wanted, choices: encodingChoices(bytes) });
}

/** Offers the encodings that give a plausible text, or else all that give any text, each with a sample. */
export function encodingChoices(bytes: Uint8Array): readonly Choice[] {
  const texts = new Map<string, string>();
  for (const page of [...windowsPages, ...otherPages]) {
    const text = new TextDecoder(page).decode(bytes);
    if (!texts.has(text) && !text.includes('\ufffd')) texts.set(text, page);
  }
  const plausible = [...texts].filter(([text]) => !misreadings.some((sign) => sign.test(text)));
  return (plausible.length > 0 ? plausible : [...texts]).map(([text, page]) => {
    const start = Math.max(0, text.search(/\P{ASCII}/u) - 20);
    const sample = /[^\p{Cc},;"]*[^\p{ASCII}\p{Cc}][^\p{Cc},;"]*/u.exec(text.slice(start, start + 60))?.[0] ?? '';
    return { options: `--encoding ${page}`, effect: `if ${quoted(sample)} is spelled correctly` };
  });
}

function firstDifference(first: readonly [string, string], second: readonly [string, string]): string {
  const [lines, others] = [first, second].map(([text]) => text.split(/\r\n?|\n/)) as [string[], string[]];
  const offset = lines.findIndex((line, index) => line !== others[index]);
  return `line ${offset + 1} may be ${quoted(lines[offset] ?? '')} (${first[1]}) or ${quoted(others[offset] ?? '')} (${second[1]})`;
}

function firstInvalidUtf8Line(bytes: Uint8Array): string {
  const lines = new TextDecoder('utf-8').decode(bytes).split(/\r\n?|\n/);
  const offset = lines.findIndex((line) => line.includes('\ufffd'));
  return `line ${offset + 1}: the text ${quoted(lines[offset] ?? '')}`;
}
