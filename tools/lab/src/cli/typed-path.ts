import { dirname, resolve } from 'node:path';
import { standardStream } from '../moving/file-target.js';

/**
 * Returns the folder in which the user typed the command. npm runs a script in the package's folder and stores the
 * user's folder in `INIT_CWD`. A program that the script starts in another folder inherits that variable, and must
 * ignore it.
 */
export function typedIn(env: NodeJS.ProcessEnv, workingDirectory: string): string {
  const { INIT_CWD: userFolder, npm_package_json: packageFile } = env;
  const isNpmScript = packageFile !== undefined && dirname(packageFile) === workingDirectory;
  return isNpmScript && userFolder ? userFolder : workingDirectory;
}

/** Resolves a path from the command line or the environment against the folder in which the user typed the command. */
export function typedPath(path: string): string {
  return resolve(typedIn(process.env, process.cwd()), path);
}

/** Like {@link typedPath}, for an argument that may also be `-`. */
export function typedFile(path: string): string {
  return path === standardStream ? path : typedPath(path);
}
