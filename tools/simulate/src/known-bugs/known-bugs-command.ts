import { Command } from 'commander';
import { campaigns } from '../campaigns.js';
import { type KnownBug, knownBugsOf } from './known-bug.js';
import { rerunCommand } from './rerun-command.js';

export function knownBugsCommand(): Command {
  return new Command('known-bugs')
    .description('Lists known failures of other systems, with the commands that test for the same failures here.')
    .argument('[words...]', 'only failures that mention all of these words, such as a project or "snapshot"')
    .action((words: readonly string[]) => {
      const subjects = campaigns.flatMap(({ name }) =>
        Object.entries(knownBugsOf(name)).map(([subject, bugs]) => ({ name, subject, bugs })),
      );
      const found = subjects.flatMap(({ name, subject, bugs }) => {
        const shown = bugs.filter((bug) => mentions(`${subject} ${textOf(bug)}`, words));
        return shown.length === 0 ? [] : [`\n${subject} (campaign ${name})`, ...shown.map(textOf)];
      });
      console.log(found.length === 0 ? `Nothing mentions ${words.join(' and ')}.` : found.join('\n'));
      process.exitCode = found.length === 0 ? 1 : 0;
    });
}

function mentions(text: string, words: readonly string[]): boolean {
  return words.every((word) => text.toLowerCase().includes(word.toLowerCase()));
}

function textOf({ situation, source, consequence, evidence }: KnownBug): string {
  const commands = evidence.map((each) => `      ${rerunCommand(each)}`);
  return [`  ${situation} (${source})`, `    ${consequence}`, ...commands].join('\n');
}
