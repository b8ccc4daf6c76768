export const pageStyle = `
:root {
  color-scheme: light dark;
  --page: #f6f7f9; --card: #fff; --text: #1b2028; --quiet: #59626f; --line: #d8dce2;
  --link: #0b57c2; --good: #166b34; --bad: #b3261e; --wait: #805400;
  scroll-padding-bottom: 6rem;
}
@media (prefers-color-scheme: dark) {
  :root {
    --page: #12151a; --card: #1b2028; --text: #e7eaee; --quiet: #a0a9b6; --line: #363e4a;
    --link: #85b6ff; --good: #6fd394; --bad: #ff9a91; --wait: #eec164;
  }
}
* { box-sizing: border-box; }
body {
  max-width: 80rem; margin: 0 auto; padding: 1.5rem 1rem 0; overflow-wrap: anywhere;
  background: var(--page); color: var(--text); font: 0.9375rem/1.45 system-ui, sans-serif; font-variant-numeric: tabular-nums;
}
h1 { margin: 0; font-size: 1.6rem; }
h2 { margin: 1.75rem 0 0; font-size: 1.15rem; }
p { margin: 0.25rem 0; }
a { color: var(--link); }
:focus-visible { outline: 2px solid var(--link); outline-offset: 2px; }
small, samp { display: block; margin-top: 0.2rem; font-size: 0.8125rem; }
code, samp { font-family: ui-monospace, monospace; }
samp { color: var(--bad); white-space: pre-wrap; }
small, th, .quiet, .missed { color: var(--quiet); }
.bar, nav { display: flex; flex-wrap: wrap; gap: 0.4rem; }
.bar { justify-content: space-between; margin-top: 1rem; }
nav a, button, [type='search'], .empty, .problem, aside p {
  padding: 0.4rem 0.7rem; border: 1px solid var(--line); border-radius: 0.4rem;
  background: var(--card); color: inherit; font: inherit; text-decoration: none;
}
nav [aria-current='true'] { background: var(--text); color: var(--card); }
button { min-width: 5.5rem; margin-bottom: 0.25rem; border-color: var(--quiet); cursor: pointer; }
button:hover:enabled { border-color: var(--link); color: var(--link); }
button:disabled { opacity: 0.45; cursor: not-allowed; }
table { width: 100%; margin: 0.75rem 0; border-collapse: collapse; table-layout: fixed; }
tr { border: 1px solid var(--line); background: var(--card); }
th, td { padding: 0.6rem 0.75rem; text-align: left; vertical-align: top; }
th { font-size: 0.8125rem; }
th:nth-child(2), th:nth-child(3) { width: 22%; }
th:last-child { width: 13.75rem; }
.badge { padding: 0.05rem 0.5rem; border: 1px solid; border-radius: 1rem; font-size: 0.8125rem; font-weight: 600; }
a.badge { display: inline-block; margin-bottom: 0.15rem; }
[aria-expanded]::before { content: '▸ ' / ''; }
[aria-expanded='true']::before { content: '▾ ' / ''; }
.schedules { scroll-margin-top: 12rem; }
.schedules > td { padding: 0.75rem; background: var(--page); }
.failures { border-top-style: hidden; }
.failures td { padding-top: 0; }
.failures samp { color: inherit; }
.done { color: var(--good); }
.running { color: var(--link); }
.waiting { color: var(--wait); }
.wrong, .problem { border-color: var(--bad); color: var(--bad); }
.empty { margin: 0.75rem 0; padding: 2rem 1rem; text-align: center; }
footer { margin-top: 0.75rem; font-size: 0.8125rem; }
aside { position: sticky; bottom: 0; padding: 0.5rem 0; }
aside p:empty { margin: 0; padding: 0; border: 0; }
@media (max-width: 56rem) {
  table, tbody, tr { display: block; }
  thead { display: none; }
  tr { margin-bottom: 0.6rem; padding: 0.4rem 0; border-radius: 0.4rem; }
  td { display: grid; grid-template-columns: 6.25rem 1fr; align-items: baseline; padding: 0.25rem 0.75rem; }
  td::before { content: attr(data-title); color: var(--quiet); font-size: 0.8125rem; }
  .schedules { padding: 0; border: 0; border-left: 3px solid var(--line); border-radius: 0; }
  .schedules > td { display: block; padding: 0 0 0 0.5rem; }
  .failures { margin-top: -1rem; border-radius: 0 0 0.4rem 0.4rem; }
  .failures td { display: block; }
  button { min-height: 2.75rem; }
  form, [type='search'] { width: 100%; font-size: 1rem; }
}
`;
