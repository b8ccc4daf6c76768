import { type LoadHookSync, registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { inWorkspace } from '../workspace.js';
import { plantedMutant, withMutant } from './plant.js';

const mutant = plantedMutant();
const edited = new Set(mutant?.edits.map(([file]) => pathToFileURL(inWorkspace(file)).href));

/** Applies the mutant's edits to each module as it is loaded. */
const load: LoadHookSync = (url, context, nextLoad) => {
  const loaded = nextLoad(url, context);
  if (mutant === undefined || !edited.has(url)) return loaded;
  const text = typeof loaded.source === 'string' ? loaded.source : new TextDecoder().decode(loaded.source);
  return { ...loaded, source: withMutant(mutant, { path: fileURLToPath(url), text }) };
};

registerHooks({ load });
