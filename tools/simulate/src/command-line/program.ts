import { Command } from 'commander';
import { replayCommand } from '../campaign/replay.js';
import { defineSchedules } from '../campaign/schedules-command.js';
import { campaigns as ownCampaigns } from '../campaigns.js';
import { knownBugsCommand } from '../known-bugs/known-bugs-command.js';
import { mutantsCommands } from '../mutants/mutants-command.js';
import { loadPlugin, type Plugin } from '../plugins.js';
import { unknown } from './choices.js';
import { listCommand } from './list-command.js';

/** Loads the plugins, unless the arguments name a command that works without them. */
export async function pluginsFor([name = '']: readonly string[]): Promise<readonly Plugin[]> {
  const standalone = [...ownCampaigns.map(({ name }) => name), ...['replay', 'known-bugs', 'cache-mutants']];
  return standalone.includes(name) ? [] : [await loadPlugin('chaos'), await loadPlugin('teach')];
}

/** Builds the CLI. If the arguments name a simulation suite (campaign), the other suites' code is not loaded. */
export async function programFor(args: readonly string[], plugins: readonly Plugin[] = []): Promise<Command> {
  const campaigns = [...ownCampaigns, ...plugins.flatMap((plugin) => plugin.campaigns)];
  const requested = args[0] === 'help' ? args[1] : args[0];
  const isRequested = (command: Command): boolean => command.name() === requested;
  const program = new Command('simulate')
    .description(
      'Runs the code under injected faults. Exit code 1 if a guarantee was violated, 2 for an invalid command line.',
    )
    .enablePositionalOptions()
    .exitOverride();

  program.commandsGroup('Campaigns:');
  for (const campaign of campaigns) {
    const command = program.command(campaign.name).description(campaign.description);
    if (requested !== undefined && !isRequested(command)) continue;
    await (campaign.command === undefined ? defineSchedules(command, campaign) : campaign.command(command));
  }

  program.commandsGroup('Commands:');
  const tools = [
    listCommand(campaigns),
    ...plugins.flatMap((plugin) => plugin.commands?.() ?? []),
    replayCommand(),
    ...mutantsCommands(campaigns),
    knownBugsCommand(),
  ];
  for (const tool of tools) program.addCommand(tool.copyInheritedSettings(program));

  if (requested !== undefined && !requested.startsWith('-') && !program.commands.some(isRequested)) {
    const names = program.commands.map((command) => command.name());
    throw unknown('campaign or command', requested, names);
  }
  return program;
}
