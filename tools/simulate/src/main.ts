import { CommanderError } from 'commander';
import { programFor } from './command-line/program.js';
import { UsageError } from './command-line/usage-error.js';
import { StaleAnchorError } from './mutants/plant.js';

// 1 means that something was found; a wrong command line ends with 2.
try {
  await (await programFor(process.argv.slice(2))).parseAsync();
} catch (error) {
  if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : 2;
  else if (error instanceof UsageError || error instanceof StaleAnchorError) {
    console.error(`error: ${error.message}`);
    process.exitCode = error instanceof UsageError ? 2 : 1;
  } else throw error;
}
