import { fileURLToPath } from 'node:url';

/** Returns the arguments with which Node.js runs a TypeScript program. `script` is relative to this folder. */
export function nodeArguments(script: string, ...scriptArguments: string[]): string[] {
  const hooks = new URL('log-store/typescript-hooks.mjs', import.meta.url).href;
  const path = fileURLToPath(new URL(script, import.meta.url));
  return ['-C', '@quorumkit/source', '--no-warnings', '--import', hooks, path, ...scriptArguments];
}
