// Loaded with `node --import` before a tool. The tool then prints its commands and flags as JSON, instead of parsing
// its command line.
import { Command } from 'commander';

function flagsOf(command, path) {
  const flags = command.options.flatMap(({ long }) => long ?? []);
  const children = command.commands.flatMap((child) =>
    [child.name(), ...child.aliases()].flatMap((name) => flagsOf(child, `${path} ${name}`)),
  );
  return [[path, flags], ...children];
}

function printFlags() {
  // If the first argument names a subcommand, as with `npm run chaos`, print only that subcommand's flags.
  const tool = this.commands.find((command) => command.name() === process.argv[2]) ?? this;
  process.stdout.write(JSON.stringify(Object.fromEntries(flagsOf(tool, tool.name()))), () => process.exit(0));
  return new Promise(() => undefined);
}

Command.prototype.parse = printFlags;
Command.prototype.parseAsync = printFlags;
