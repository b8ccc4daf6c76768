import { type ProcessCommand, processCommands } from '../control/lab-control.js';
import { element } from '../picture/page-elements.js';

/** Executes a button's command. Resolves when the command has completed or was rejected. */
export type OnCommand = (kind: ProcessCommand, id: string) => Promise<void>;

const captions: Readonly<Record<ProcessCommand, string>> = {
  kill: 'Kill',
  pause: 'Pause',
  resume: 'Resume',
  start: 'Start',
};

/** Creates a button for every process command. {@link offer} shows those that currently apply. */
export function processButtons(id: string, onCommand: OnCommand): HTMLButtonElement[] {
  return processCommands.map((kind) => {
    const button = element('button', 'button quiet small', captions[kind]);
    button.type = 'button';
    button.dataset['command'] = kind;
    button.setAttribute('aria-label', `${captions[kind]} ${id}`);
    whenPressed(button, () => onCommand(kind, id));
    return button;
  });
}

/** Shows the buttons of `commands` and hides the others. */
export function offer(card: HTMLElement, commands: readonly ProcessCommand[]): void {
  for (const button of card.querySelectorAll<HTMLButtonElement>('[data-command]'))
    button.hidden = !commands.some((kind) => kind === button.dataset['command']);
}

/** Adds a click handler that ignores further clicks while `act` is running. */
export function whenPressed(button: HTMLButtonElement, act: () => Promise<void>): void {
  button.addEventListener('click', () => {
    // `aria-disabled` is used because `disabled` would remove the focus.
    if (button.getAttribute('aria-disabled') === 'true') return;
    button.setAttribute('aria-disabled', 'true');
    void act().finally(() => button.removeAttribute('aria-disabled'));
  });
}
