/** Listens for single-letter shortcuts, except in form fields. Keys with a modifier are left to the browser. */
export function listenForKeys(press: (key: string) => boolean): void {
  addEventListener('keydown', (event) => {
    if (event.repeat || event.ctrlKey || event.altKey || event.metaKey || event.isComposing) return;
    if (event.target instanceof Element && event.target.closest('input:not([type="checkbox"]), select, textarea'))
      return;
    if (press(event.key.toLowerCase())) event.preventDefault();
  });
}
