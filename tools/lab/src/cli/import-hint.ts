import { shellWord } from '../hints/shell-word.js';
import { isInImage } from '../installation/image.js';

interface Export {
  /** Undefined if the export was written to a stream. */
  readonly file: string | undefined;
  readonly environmentFile: string | undefined;
}

/** Says how to create a store from an export. */
export function importHint({ file, environmentFile }: Export, env: NodeJS.ProcessEnv = process.env): string {
  // A streamed export has left the container, so no command in it could read the file by name.
  if (file === undefined && isInImage(env))
    return 'To restore this file, follow docs/store/containers.md or docs/store/kubernetes.md.';
  const settings = environmentFile === undefined ? '' : `--env ${shellWord(environmentFile)} `;
  return `To create a store from this file: npm run lab -- import ${file === undefined ? 'FILE' : shellWord(file)} ${settings}--data-dir DIR`;
}
