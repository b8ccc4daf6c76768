import { createHash } from 'node:crypto';
import { countOf, spanOf } from './formats.js';
import { Markup, markup } from './markup.js';
import { pageScript } from './page-script.js';
import { pageStyle } from './page-style.js';
import type { UnconfirmedGroup } from './unconfirmed-groups.js';

export interface GroupSummary {
  readonly name: string;
  readonly leader: string | null;
  readonly unassigned: readonly string[];
  /** The number of stored requests that no leader has applied, or null if the server did not respond. */
  readonly waitingRequests: number | null;
  /** Set if this instance could not confirm that its state of the group, including `leader`, is up to date. */
  readonly unconfirmed?: Pick<UnconfirmedGroup, 'ageMs'> | undefined;
}

interface Page {
  /** The job whose history is shown, or undefined on the list of jobs. */
  readonly job: string | undefined;
  readonly groups: readonly GroupSummary[];
  readonly view: Markup;
}

/**
 * Allows only the page's own script to run, and prevents clickjacking by forbidding other origins to embed the page.
 */
export const contentSecurityPolicy = [
  "default-src 'none'",
  `script-src ${hashOf(pageScript)}`,
  `style-src ${hashOf(pageStyle)}`,
  'img-src data:',
  "connect-src 'self'",
  "form-action 'self'",
  "base-uri 'none'",
  "frame-ancestors 'self'",
].join('; ');

/**
 * Renders the jobs page as one self-contained HTML document whose links are only query strings (`?…`). It therefore
 * works under any path and in a bundled application.
 */
export function pageOf({ job, groups, view }: Page): string {
  const warnings = groups.map(
    ({ name, unassigned }) =>
      unassigned.length > 0 &&
      markup`<p class="problem">These jobs do not run, because the leader of group ${name} does not have them: <b><bdi>${unassigned.join(', ')}</bdi></b>. Use separate groups for applications with different jobs. If a job was deleted from the code, remove it here.</p>`,
  );
  return markup`<!doctype html>
<html lang="en">
<head>
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <title>${job !== undefined && `${job} · `}Jobs</title>
  <link rel="icon" href="data:,">
  <style>${new Markup(pageStyle)}</style>
</head>
<body>
  <main>
    <h1>${job === undefined ? 'Jobs' : markup`<a href="?">Jobs</a> / <bdi>${job}</bdi>`}</h1>
    ${groups.map(describeGroup)}${warnings}
    ${view}
  </main>
  <footer class="quiet">
    <label><input type="checkbox" id="live" checked> Refresh every 2 s.</label>
    Times are in <span id="zone">UTC</span>. <noscript>Buttons and refreshing need JavaScript.</noscript>
  </footer>
  <aside><p id="stale" class="problem" role="alert"></p><p id="notice" role="status"></p></aside>
  <script type="module">${new Markup(pageScript)}</script>
</body>
</html>`.text;
}

function describeGroup({ name, leader, waitingRequests, unconfirmed }: GroupSummary): Markup {
  const waiting = describeWaiting(waitingRequests);
  const noLeader = `This instance knows of no leader of group ${name}. No job starts without a leader.`;
  if (unconfirmed === undefined)
    return leader === null
      ? markup`<p class="problem">${noLeader}${waiting}</p>`
      : markup`<p class="quiet">Group ${name} is led by <b>${leader}</b>.${waiting}</p>`;
  const age =
    unconfirmed.ageMs === null
      ? 'It has not been up to date since it started, so jobs and runs may be missing from this page.'
      : `This page shows the state of ${spanOf(unconfirmed.ageMs)} ago, which may be out of date.`;
  return markup`<p class="problem"><b>This instance cannot confirm the state of group ${name}.</b> ${age}${leader === null && ` ${noLeader}`}${waiting}</p>`;
}

function describeWaiting(count: number | null): Markup | false {
  if (count === null) return markup` The stored requests could not be counted.`;
  return (
    count > 0 && markup` <b>${countOf(count, 'stored request')}</b> ${count === 1 ? 'waits' : 'wait'} for a leader.`
  );
}

function hashOf(source: string): string {
  return `'sha256-${createHash('sha256').update(source).digest('base64')}'`;
}
