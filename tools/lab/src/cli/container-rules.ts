import type { Command } from 'commander';
import { type ContainerKind, imageDataDir } from '../installation/image.js';
import { LabError } from '../lab-error.js';
import { containerSettings } from './environment-file.js';

export interface Container {
  readonly kind: ContainerKind;
  readonly env: NodeJS.ProcessEnv;
}

/** The commands that work without the lab's supervisor. A new command is rejected until it is listed here. */
const unsupervised: readonly string[] = ['status', 'verify', 'export', 'import', 'toys'];

/** Gives `program` the defaults and the restrictions of the image's `toystore` command. */
export function addContainerRules(program: Command, container: Container): void {
  defaultToVolume(program);
  if (container.kind === 'store') return;
  program.hook('preAction', (_, command) => {
    const name = (command.parent === program ? command : (command.parent ?? command)).name();
    requireNoSupervisor(name, command);
    if (name === 'import') requireImportFolder(command);
    if (command.getOptionValue('env') !== undefined) return;
    if (container.kind === 'catalog' && callsMembers(name, command, container.env))
      throw new LabError(
        'not-available',
        "This is a catalog's container, whose settings do not name the order replicas. Nothing was changed. Run the command in the frontend's container.",
      );
    command.setOptionValueWithSource('env', containerSettings, 'implied');
  });
}

function defaultToVolume(command: Command): void {
  const option = command.options.find(({ long }) => long === '--data-dir');
  if (option !== undefined)
    command.setOptionValueWithSource(option.default(imageDataDir).attributeName(), imageDataDir, 'default');
  command.commands.forEach(defaultToVolume);
}

function requireNoSupervisor(name: string, command: Command): void {
  const stops = command.getOptionValue('down') === true;
  if (unsupervised.includes(name) && !stops) return;
  throw new LabError(
    'not-available',
    `${stops ? `${name} --down` : name} needs the lab's supervisor, but this container runs a single service. Nothing was changed. Manage the services with the tool that started them, such as docker compose or kubectl.`,
  );
}

function requireImportFolder(command: Command): void {
  if (command.getOptionValue('dryRun') === true || command.getOptionValueSource('dataDir') === 'cli') return;
  throw new LabError(
    'invalid-command',
    "In a service's container, import needs --data-dir, because this container's volume may not be the one with the store's data. Nothing was changed. To restore a store, follow docs/store/containers.md. To check a file, add --dry-run.",
  );
}

function callsMembers(name: string, command: Command, env: NodeJS.ProcessEnv): boolean {
  const { offline, dryRun, replace } = command.opts<{ offline?: boolean; dryRun?: boolean; replace?: boolean }>();
  // Before an import replaces a store on PostgreSQL or etcd, it checks that no order replica responds.
  if (name === 'import') return replace === true && dryRun !== true && Boolean(env['ENGINE']);
  return offline !== true;
}
