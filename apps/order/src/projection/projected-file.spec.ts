import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { ProjectedFile } from './projected-file.js';

/** Writes all texts through a `ProjectedFile`, and returns the file's content and the number of bytes written. */
function follow(found: string, texts: readonly string[]) {
  const file = new ProjectedFile(Buffer.byteLength(found));
  let content = Buffer.from(found);
  let written = 0;
  for (const text of texts) {
    const bytes = Buffer.from(text);
    const step = file.follow(bytes, content.subarray(file.verifiedBytes, file.verifiedBytes + bytes.length));
    if (step.kind === 'present') continue;
    if (step.truncateFirst) content = content.subarray(0, step.position);
    expect(content.length).toBe(step.position);
    content = Buffer.concat([content, step.bytes]);
    written += step.bytes.length;
  }
  return { content: content.toString(), written };
}

const header = 'number,name,quantity\n';
const rows = ['0,tux,1\n', '1,fox,2\n', '2,café,3\n'];
const whole = header + rows.join('');

describe('ProjectedFile (keeps a file in line with rows derived from the log)', () => {
  it.each([
    ['missing', '', Buffer.byteLength(whole)],
    ['complete', whole, 0],
    ['missing its last rows', header + rows[0], Buffer.byteLength('1,fox,2\n2,café,3\n')],
    ['torn in the middle of a row', `${header}${rows[0]}1,f`, Buffer.byteLength('1,fox,2\n2,café,3\n')],
    ['torn in the middle of a character', Buffer.from(whole).subarray(0, -5).toString('latin1'), undefined],
    ['derived from a different log', `${header}0,tux,9\n1,fox,2\n2,café,3\n`, Buffer.byteLength(rows.join(''))],
    ['filled with zeros by a crash', `${header}${rows[0]}\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0`, undefined],
    ['unrelated text', 'hello', Buffer.byteLength(whole)],
  ])('produces the correct content from a file that is %s', (_what, found, written) => {
    const result = follow(found, [header, ...rows]);

    expect(result.content).toBe(whole);
    if (written !== undefined) expect(result.written).toBe(written);
  });

  it('leaves rows in the file untouched when the log has not yet been replayed up to them', () => {
    const result = follow(whole, [header, '0,tux,1\n']);

    expect(result).toEqual({ content: whole, written: 0 });
  });

  it('produces the correct content for any initial content and any chunking of the input', () => {
    const chunks = fc.array(fc.string({ minLength: 1, maxLength: 6 }), { maxLength: 8 });
    fc.assert(
      fc.property(chunks, chunks, fc.nat(60), (texts, garbage, prefixLength) => {
        const right = Buffer.from(texts.join(''));
        const found = Buffer.concat([right.subarray(0, prefixLength), Buffer.from(garbage.join(''))]).toString();

        const { content } = follow(found, texts);

        expect(content.startsWith(texts.join(''))).toBe(true);
      }),
    );
  });
});
