/**
 * Quotes user text for a log line, as a JSON string. It also escapes the characters that JSON permits, but with which
 * text could break the line, reverse it or control a terminal.
 */
export function quoted(text: string): string {
  return JSON.stringify(text).replaceAll(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}
