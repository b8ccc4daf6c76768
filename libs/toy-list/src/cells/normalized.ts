/**
 * Matches more consecutive combining marks than a product name can have. U+FF9E and U+FF9F are letters, but their
 * compatibility forms are marks.
 */
const manyMarks = /[\p{M}\uff9e\uff9f]{100}/gu;
const graphemeJoiner = '\u034f';

/**
 * Applies Unicode normalization in linear time. `String.normalize` sorts each run of combining marks in quadratic time,
 * so long runs are first split with an invisible character, as in the Stream-Safe Text Format of UAX #15.
 */
export function normalized(text: string, form: 'NFC' | 'NFKC' | 'NFKD'): string {
  return text.replace(manyMarks, `$&${graphemeJoiner}`).normalize(form);
}
