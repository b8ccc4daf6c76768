import type { StateMachine } from './state-machine.js';

/**
 * Thrown for a command that only a later release of the application can apply. The member must stop, because its state
 * would otherwise permanently lack the command's effect.
 */
export class LaterCommandError extends Error {
  override readonly name = 'LaterCommandError';
  readonly code = 'LATER_COMMAND';
  readonly definite = true;

  constructor(
    readonly index: number,
    readonly needs: number,
    readonly commands: number,
  ) {
    super(
      `The log was written by a later release: up to entry ${index} it needs version ${needs} of the commands, ` +
        `but StateMachine.commands of this member is ${commands}. Nothing was changed. Install the release that ` +
        'wrote the log, or a later one, and start again.',
    );
  }
}

/** Returns the version of the commands that a state machine can apply, which defaults to 0. */
export function commandsOf({ commands = 0 }: Pick<StateMachine, 'commands'>): number {
  return commands;
}
