/** Returns undefined if the text is not JSON, such as a damaged file or a proxy's error page. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Returns the properties of a JSON object. Any other text yields an object without named properties. */
export function parseJsonFields(text: string): Readonly<Record<string, unknown>> {
  return Object(parseJson(text)) as Record<string, unknown>;
}
