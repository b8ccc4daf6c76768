import { CommanderError } from 'commander';
import { pluginsFor, programFor } from './command-line/program.js';
import { UsageError } from './command-line/usage-error.js';
import { StaleAnchorError } from './mutants/plant.js';

// 1 means that something was found; a wrong command line ends with 2.
try {
  const args = process.argv.slice(2);
  await (await programFor(args, await pluginsFor(args))).parseAsync();
} catch (error) {
  if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : 2;
  else if (error instanceof UsageError || error instanceof StaleAnchorError) {
    console.error(`error: ${error.message}`);
    process.exitCode = error instanceof UsageError ? 2 : 1;
  } else throw error;
}
