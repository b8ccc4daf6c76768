import { type ProcessCommand, processCommands } from '../control/lab-control.js';

/** Carries out what a button stands for; resolves when that is done or was refused. */
export type OnCommand = (kind: ProcessCommand, id: string) => Promise<void>;

const captions: Readonly<Record<ProcessCommand, string>> = {
  kill: 'Kill',
  pause: 'Pause',
  resume: 'Resume',
  start: 'Start',
};

/** A button for everything that can be done to a process; {@link offer} shows those that fit. */
export function processButtons(id: string, onCommand: OnCommand): HTMLButtonElement[] {
  return processCommands.map((kind) => {
    const button = document.createElement('button');
    button.type = 'button';
    button.className = 'button quiet small';
    button.dataset['command'] = kind;
    button.textContent = captions[kind];
    button.setAttribute('aria-label', `${captions[kind]} ${id}`);
    whenPressed(button, () => onCommand(kind, id));
    return button;
  });
}

/** Shows the buttons that fit now. Focus on a button that disappears moves to its replacement. */
export function offer(card: HTMLElement, commands: readonly ProcessCommand[]): void {
  const all = [...card.querySelectorAll<HTMLButtonElement>('[data-command]')];
  const hadFocus = all.some((button) => button === document.activeElement);
  for (const button of all) button.hidden = !commands.some((kind) => kind === button.dataset['command']);
  const visible = all.filter(({ hidden }) => !hidden);
  if (hadFocus && visible.every((button) => button !== document.activeElement)) visible[0]?.focus();
}

/** Takes no second press while the first one is being carried out. */
export function whenPressed(button: HTMLButtonElement, act: () => Promise<void>): void {
  button.addEventListener('click', () => {
    // Not `disabled`, which would take the focus away.
    if (button.getAttribute('aria-disabled') === 'true') return;
    button.setAttribute('aria-disabled', 'true');
    void act().finally(() => button.removeAttribute('aria-disabled'));
  });
}
