/** Reads a variable that the benchmark passes to one of its servers. */
export function setting(name: string): string {
  const value = process.env[name];
  if (value === undefined) throw new Error(`${name} is not set. Start this server with "npm run bench".`);
  return value;
}
