/** Single letters anywhere on the page, but where something is typed or chosen. Never with a modifier: those are the browser's. */
export function listenForKeys(press: (key: string) => boolean): void {
  addEventListener('keydown', (event) => {
    if (event.repeat || event.ctrlKey || event.altKey || event.metaKey || event.isComposing) return;
    if (event.target instanceof Element && event.target.closest('input:not([type="checkbox"]), select, textarea'))
      return;
    if (press(event.key.toLowerCase())) event.preventDefault();
  });
}
