const password = /^(\w+:\/\/[^:@]*):.*@|([?&])password=[^&]*&?/gs;

/** Whether an engine URL contains a password. */
export function hasPassword(engine: string): boolean {
  return shownEngine(engine) !== engine;
}

/** Returns an engine URL without its password, for use in messages. */
export function shownEngine(engine: string): string {
  return engine.replace(password, (_, login?: string, separator?: string) =>
    login === undefined ? (separator ?? '') : `${login}@`,
  );
}
