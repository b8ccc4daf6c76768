import type { Page } from 'playwright-core';

/** Returns a computed style of every element that matches the selector, or of its pseudo-element. */
export function coloursOf(page: Page, selector: string, property: string, pseudoElement = ''): Promise<string[]> {
  return page.evaluate(`[...document.querySelectorAll(${JSON.stringify(selector)})].map((element) =>
    getComputedStyle(element, '${pseudoElement}').getPropertyValue('${property}'))`);
}
