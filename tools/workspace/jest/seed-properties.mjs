// Makes each property test generate the same inputs in every run. Test files that do not use fast-check do not load it.
import { readFileSync } from 'node:fs';
import { expect } from '@jest/globals';

if (readFileSync(expect.getState().testPath, 'utf8').includes("'fast-check'")) {
  const { configureGlobal } = await import('fast-check');
  configureGlobal({ seed: Number(process.env.PROPERTY_SEED ?? 1) });
}
