const password = /^(\w+:\/\/[^:@]*):.*@|([?&])password=[^&]*&?/gs;

export function hasPassword(engine: string): boolean {
  return redactEngine(engine) !== engine;
}

/** Returns an engine URL without its password, for use in messages. */
export function redactEngine(engine: string): string {
  return engine.replace(password, (_, login?: string, separator?: string) =>
    login === undefined ? (separator ?? '') : `${login}@`,
  );
}
