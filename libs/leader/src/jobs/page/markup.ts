/** HTML that is safe to send. */
export class Markup {
  constructor(readonly text: string) {}
}

type Content = Markup | string | number | false | null | readonly Content[];

/**
 * A template tag that escapes every value that is not already `Markup`. Values are safe between tags and in
 * double-quoted attributes.
 */
export function markup(parts: TemplateStringsArray, ...values: readonly Content[]): Markup {
  return new Markup(String.raw({ raw: parts }, ...values.map(textOf)));
}

function textOf(content: Content): string {
  if (content === false || content === null) return '';
  if (content instanceof Markup) return content.text;
  if (Array.isArray(content)) return content.map(textOf).join('');
  return String(content).replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
