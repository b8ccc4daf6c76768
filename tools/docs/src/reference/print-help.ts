// Loaded with `node --import` before a tool, which then reports its help instead of running.
import { relative } from 'node:path';
import { Command } from 'commander';
import { exitWith, workspace } from './workspace.js';

export interface PrintedHelp {
  readonly name: string;
  readonly usage: string;
  readonly description: string;
  /** The arguments and the options, each with its description. */
  readonly parameters: readonly (readonly [string, string])[];
  /** The text that `--help` prints after the list of options. */
  readonly notes: string;
  readonly commands: readonly PrintedHelp[];
}

function helpOf(command: Command): PrintedHelp {
  const help = command.createHelp();
  const options = command.options.filter(({ hidden }) => !hidden);
  for (const option of options)
    if (String(option.defaultValue).startsWith(workspace))
      option.default(relative(workspace, option.defaultValue as string).replaceAll('\\', '/'));
  let notes = '';
  command.configureHelp({ formatHelp: () => '' }).configureOutput({ writeOut: (text) => (notes += text) });
  command.outputHelp();
  return {
    name: command.name(),
    usage: command.usage(),
    description: command.description(),
    parameters: [
      ...help.visibleArguments(command).map((it) => [it.name(), help.argumentDescription(it)] as const),
      ...options.map((it) => [it.flags, help.optionDescription(it)] as const),
    ],
    notes: notes.replace(/^\n+/, '').trimEnd(),
    commands: help
      .visibleCommands(command)
      .filter((child) => command.commands.includes(child))
      .map(helpOf),
  };
}

function printHelp(this: Command): never {
  return exitWith(helpOf(this));
}

Command.prototype.parse = printHelp;
Command.prototype.parseAsync = printHelp;
