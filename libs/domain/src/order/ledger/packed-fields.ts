import { invariant } from './invariant.js';

const tooShort = 'a block of packed fields must not end inside a field';

/**
 * Packs strings and non-negative integers compactly into one buffer. Equal values have equal bytes, so packed strings
 * can be compared and hashed without decoding them. Reading past the end of the buffer throws.
 */
export class PackedFields {
  /** The offset at which the next field is written or read. */
  offset = 0;

  constructor(readonly bytes: Buffer) {}

  /**
   * Writes an integer from 0 to `Number.MAX_SAFE_INTEGER` as a varint: seven bits per byte, least significant first.
   */
  writeNumber(value: number): void {
    let rest = value;
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) this.bytes[this.offset++] = (rest % 0x80) | 0x80;
    this.bytes[this.offset++] = rest;
  }

  readNumber(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 0x80) {
      const byte = this.bytes[this.offset++];
      invariant(byte !== undefined, tooShort);
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
  }

  /**
   * Writes a string. A lowercase UUID takes 17 bytes, and 16 lowercase hexadecimal digits take 9. Any other string is
   * written as a length followed by its UTF-8 bytes.
   */
  writeText(text: string): void {
    const form = formOf(text);
    if (form === undefined) {
      this.writeNumber(Buffer.byteLength(text) + forms.length);
      this.offset += this.bytes.write(text, this.offset);
      return;
    }
    this.bytes[this.offset++] = forms.indexOf(form);
    this.offset += this.bytes.write(form.digitsOf(text), this.offset, 'hex');
  }

  readText(): string {
    const head = this.readNumber();
    const form = forms[head];
    const from = this.offset;
    this.skip(form?.bytes ?? head - forms.length);
    if (form === undefined) return this.bytes.toString('utf8', from, this.offset);
    return form.textOf(this.bytes.toString('hex', from, this.offset));
  }

  skipText(): void {
    const head = this.readNumber();
    this.skip(forms[head]?.bytes ?? head - forms.length);
  }

  private skip(bytes: number): void {
    this.offset += bytes;
    invariant(this.offset <= this.bytes.length, tooShort);
  }
}

/** Returns an upper bound on the number of bytes that `writeText` needs for this string. */
export function packedBytesMax(text: string): number {
  return 3 * text.length + 8;
}

interface HexForm {
  readonly bytes: number;
  readonly pattern: RegExp;
  digitsOf(text: string): string;
  textOf(digits: string): string;
}

const forms: readonly HexForm[] = [
  {
    bytes: 16,
    pattern: /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/,
    digitsOf: (uuid) => uuid.replaceAll('-', ''),
    textOf: (digits) =>
      `${digits.slice(0, 8)}-${digits.slice(8, 12)}-${digits.slice(12, 16)}-${digits.slice(16, 20)}-${digits.slice(20)}`,
  },
  { bytes: 8, pattern: /^[0-9a-f]{16}$/, digitsOf: (digits) => digits, textOf: (digits) => digits },
];

function formOf(text: string): HexForm | undefined {
  return forms.find(({ bytes, pattern }) => text.length >= 2 * bytes && pattern.test(text));
}
