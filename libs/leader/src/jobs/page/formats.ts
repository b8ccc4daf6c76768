import { type Markup, markup } from './markup.js';

export const none = markup`<span class="quiet">–</span>`;

/** Renders what replaces a table without rows. It can take the focus, for when the focused row was the last one. */
export function emptyOf(content: Markup | string): Markup {
  return markup`<p class="empty" tabindex="-1">${content}</p>`;
}

/** Renders what replaces a job that cannot be shown, such as a schedule that was removed. */
export function missingOf(text: string): Markup {
  return emptyOf(markup`${text} <a href="?">Show all jobs</a>`);
}

/** Renders a time in UTC. The page's script converts it to the reader's time zone. */
export function timeOf(time: Date | null): Markup {
  return time === null ? none : markup`<time datetime="${time.toISOString()}">${time.toISOString()}</time>`;
}

export function distanceOf(time: Date): string {
  const aheadMs = time.getTime() - Date.now();
  const span = spanOf(Math.ceil(Math.abs(aheadMs) / 1000) * 1000);
  return aheadMs > 0 ? `in ${span}` : `${span} ago`;
}

export function spanOf(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)} ms`;
  if (ms < 120_000) return `${Math.round(ms / 100) / 10} s`;
  const minutes = Math.round(ms / 60_000);
  if (minutes < 120) return `${minutes} min`;
  return minutes < 48 * 60 ? `${Math.round(minutes / 60)} h` : `${Math.round(minutes / 24 / 60)} days`;
}

export function numberOf(count: number): string {
  return count.toLocaleString('en-US');
}

export function countOf(count: number, noun: string): string {
  return `${numberOf(count)} ${noun}${count === 1 ? '' : 's'}`;
}

export function queryOf(values: Record<string, string | null | undefined>): string {
  const given = Object.entries(values).filter((entry): entry is [string, string] => entry[1] != null);
  return `?${new URLSearchParams(given).toString()}`;
}
