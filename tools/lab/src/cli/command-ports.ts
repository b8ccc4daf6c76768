import type { Command } from 'commander';
import type { LabCommand } from '../control/lab-command.js';
import type { EnvironmentFile } from './environment-file.js';

/** The options of every command that acts on a running store. */
export interface ClientOptions {
  readonly dataDir: string;
  readonly env?: EnvironmentFile;
  readonly json?: boolean;
}

export interface PrintOptions extends ClientOptions {
  /** The file that the command has written. If that is standard output, the result is printed on standard error. */
  readonly written?: string;
}

/** The functions with which a CLI command calls the lab (the store's supervisor process) and prints its response. */
export interface CommandPorts {
  /** Adds a command with the common options. */
  readonly command: (parent: Command, nameAndArguments: string, description: string) => Command;
  readonly send: (options: ClientOptions, command: LabCommand) => Promise<unknown>;
  readonly print: <T>(options: PrintOptions, result: T, text: (result: T) => string) => void;
}
