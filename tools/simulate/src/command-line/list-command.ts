import { Command } from 'commander';
import type { Campaign } from '../campaign/campaign.js';
import { campaignCalled } from '../campaigns.js';
import { knownBugsOf } from '../known-bugs/known-bug.js';

export function listCommand(campaigns: readonly Campaign[]): Command {
  return new Command('list')
    .description('Lists the campaigns.')
    .argument('[campaign]', 'show only this campaign, with its guarantees and planted bugs')
    .action((name: string | undefined) => {
      console.log(
        (name === undefined ? campaigns.flatMap(summaryOf) : detailsOf(campaignCalled(name, campaigns))).join('\n'),
      );
    });
}

function summaryOf({ name, description, world, faults, shoppers, guarantees, mutants }: Campaign): string[] {
  const known = Object.values(knownBugsOf(name)).flat().length;
  return [
    `${name}: ${description}`,
    `  world       ${world}`,
    `  faults      ${faults}`,
    `  shoppers    ${shoppers}`,
    `  guarantees  ${Object.keys(guarantees).join(', ')}`,
    `  bugs        ${mutants.length} planted${known === 0 ? '' : `, ${known} known from other systems (see known-bugs)`}`,
    '',
  ];
}

function detailsOf(campaign: Campaign): string[] {
  return [
    ...summaryOf(campaign),
    ...Object.entries(campaign.guarantees).map(([name, promise]) => `${name}: ${promise}`),
    ...campaign.mutants.map(
      ({ name, description, rule, source, breaks }) =>
        `\n${name}\n  ${description}\n  rule    ${rule}\n  source  ${source}\n  breaks  ${breaks}`,
    ),
  ];
}
