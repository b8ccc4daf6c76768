/** Reads a required environment variable, which the benchmark sets when it starts a server process. */
export function setting(name: string): string {
  const value = process.env[name];
  if (value === undefined) throw new Error(`${name} is not set. Start this server with "npm run bench".`);
  return value;
}
