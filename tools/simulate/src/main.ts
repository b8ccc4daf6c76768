import { CommanderError } from 'commander';
import { pluginsFor, programFor } from './command-line/program.js';
import { UsageError } from './command-line/usage-error.js';
import { StaleAnchorError } from './mutants/plant.js';

// Exit code 1 means that a check failed, and 2 that the command line is invalid.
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
