import type { Breakage } from '@toystore/contracts';
import { copyOf, part, showText } from '../picture/page-elements.js';
import { whenPressed } from './process-buttons.js';

/** The list of faults that have a keyboard shortcut, each with its expected effect and its terminal command. */
export class BreakageList {
  constructor(
    private readonly list: HTMLElement,
    private readonly template: HTMLTemplateElement,
    private readonly onBreak: (breakage: Breakage) => Promise<void>,
  ) {}

  show(breakages: readonly Breakage[]): void {
    this.list.replaceChildren(...breakages.map((breakage) => this.row(breakage)));
  }

  /** Clicks the button with this shortcut key. Returns whether there is one. */
  press(key: string): boolean {
    const button = this.list.querySelector<HTMLButtonElement>(`[aria-keyshortcuts="${CSS.escape(key)}"]`);
    button?.click();
    return button !== null;
  }

  private row(breakage: Breakage): HTMLElement {
    const { key, title, what, command } = breakage;
    const row = copyOf(this.template);
    const button = part<HTMLButtonElement>(row, '.breakage-do');
    button.setAttribute('aria-keyshortcuts', key);
    showText(part(row, 'kbd'), key.toUpperCase());
    showText(part(row, '.breakage-title'), title);
    showText(part(row, '.breakage-what'), what);
    whenPressed(button, () => this.onBreak(breakage));
    const copy = part<HTMLButtonElement>(row, '.breakage-copy');
    copy.title = command;
    copy.setAttribute('aria-label', `Copy the command: ${command}`);
    copy.addEventListener('click', () => void copyText(copy, command));
    return row;
  }
}

/** Copies a command to the clipboard. If the browser denies access, the user can still select the displayed command. */
async function copyText(button: HTMLButtonElement, text: string): Promise<void> {
  const isCopied = await navigator.clipboard?.writeText(text).then(
    () => true,
    () => false,
  );
  showText(button, isCopied ? 'Copied' : text);
  setTimeout(() => showText(button, 'Copy'), isCopied ? 1_500 : 15_000);
}
