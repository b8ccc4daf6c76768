// Jest bypasses Node's module hooks, so this transformer applies a mutant's edits in place of src/mutants/load-hook.ts.
import { createTransformer } from '@swc/jest';
import { plantedMutant, withMutant } from './dist/mutants/plant.js';

const mutant = plantedMutant();

export default {
  createTransformer(options) {
    const swc = createTransformer(options);
    const planted =
      (step) =>
      (text, path, ...rest) =>
        swc[step](withMutant(mutant, { path, text }), path, ...rest);
    return { process: planted('process'), processAsync: planted('processAsync'), getCacheKey: planted('getCacheKey') };
  },
};
