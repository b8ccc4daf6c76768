import { imageDataDir, isInImage } from '../installation/image.js';
import { asTypedHere } from '../installation/store-commands.js';
import { shellWord } from './shell-word.js';
import { defaultDataDir } from '../store/defaults.js';

/** The settings that distinguish several toy store deployments on one machine. */
export interface StoreLocation {
  readonly dataDir?: string;
  /** The port of the first frontend. */
  readonly port?: number;
}

/** The folder on which a suggested command acts without `--data-dir`. */
const impliedDataDir = isInImage() ? imageDataDir : defaultDataDir;

/**
 * Adapts the commands in a message to a particular store. Messages contain bare commands such as `npm run lab -- start
 * order-1`, which would act on the store in the default folder. For any other store, this function adds `--data-dir`, and for
 * `npm start` also `--port`. `import` is left alone, because it names the folder of a new store. In an installed store,
 * the commands are also replaced by their installed names.
 */
export function commandsForStore(text: string, { dataDir = impliedDataDir, port }: StoreLocation): string {
  if (dataDir === impliedDataDir) return asTypedHere(text);
  const folder = ` --data-dir ${shellWord(dataDir)}`;
  const complete = text
    .replaceAll(
      /npm run lab -- (?:toys (?:im|ex)port|(?!toys |import )[a-z]+)\b(?! --data-dir)/g,
      (command) => `${command}${folder}`,
    )
    .replaceAll(/npm start --(?! --data-dir)(?= (--port)?)/g, (command, hasPort?: string) =>
      port === undefined || hasPort !== undefined ? `${command}${folder}` : `${command}${folder} --port ${port}`,
    );
  return asTypedHere(complete);
}
