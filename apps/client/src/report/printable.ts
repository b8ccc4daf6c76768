/** Control characters, and invisible characters such as those that reverse the direction of text. */
const unprintable = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const excerptLengthMax = 600;

/** Replaces characters that a terminal could interpret with `\uXXXX`. Unindented JSON keeps its meaning. */
export function printable(text: string): string {
  return text.replace(unprintable, (character) =>
    character
      .split('')
      .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
      .join(''),
  );
}

/** Returns the beginning of a text that comes from the store, as one printable line. */
export function excerpt(text: string): string {
  // Take more than fits, because whitespace is collapsed next. An HTML error page may be mostly indentation.
  const head = text.slice(0, 10 * excerptLengthMax);
  const line = printable(head.replace(/\s+/g, ' ').trim());
  const isComplete = head.length === text.length && line.length <= excerptLengthMax;
  return isComplete ? line : `${line.slice(0, excerptLengthMax).replace(/\p{Cs}$/u, '')}…`;
}
