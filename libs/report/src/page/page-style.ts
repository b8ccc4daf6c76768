/** The report's stylesheet, with the colours of the store's web pages. Printing always uses the light theme. */
export const pageStyle = `
:root {
  color-scheme: light dark;
  --paper: #fbf7f0; --card: #fff; --ink: #26221d; --soft-ink: #6a6258; --line: #e6ddcf;
  --good: #2b7a4b; --good-back: #e6f3ea; --bad: #a62222; --bad-back: #fbe5e3;
  --low: #1d5fd1; --middle: #b26a00; --high: #c4401c; --quiet: #cfc5b4; --held: #4f86dd;
  font: 16px/1.5 system-ui, -apple-system, 'Segoe UI', Roboto, 'Helvetica Neue', sans-serif;
}
@media screen and (prefers-color-scheme: dark) {
  :root {
    --paper: #171512; --card: #221f1b; --ink: #f3ede3; --soft-ink: #b1a798; --line: #3a352e;
    --good: #7bd3a0; --good-back: #1b3226; --bad: #ff9c93; --bad-back: #40201d;
    --low: #8ab4ff; --middle: #f2c35e; --high: #ff8a5f; --quiet: #5a5348; --held: #5f8fd8;
  }
}
* { box-sizing: border-box; }
body { margin: 0 auto; max-width: 60rem; padding: clamp(1rem, 4vw, 2.5rem); background: var(--paper); color: var(--ink); }
h1, h2, h3, p, dl, dd, figure { margin: 0; }
h1 { font-size: clamp(1.6rem, 5vw, 2.2rem); line-height: 1.2; letter-spacing: -0.02em; }
h2 { font-size: 1.35rem; letter-spacing: -0.02em; }
header, section { display: grid; gap: 1rem; grid-template-columns: minmax(0, 1fr); }
section { margin-top: 3rem; }
p { max-width: 44rem; }
.soft, figcaption small { color: var(--soft-ink); }
.verdict { padding: 0.75rem 1rem; border-radius: 12px; font-weight: 600; max-width: none; overflow-wrap: anywhere; }
.verdict.good { background: var(--good-back); color: var(--good); }
.verdict.bad { background: var(--bad-back); color: var(--bad); }
.verdict.warning { border: 2px solid var(--middle); }
.tiles { display: grid; gap: 0.75rem; grid-template-columns: repeat(auto-fit, minmax(9.5rem, 1fr)); }
.tile { display: flex; flex-direction: column-reverse; justify-content: flex-end; padding: 0.8rem 1rem; border: 1px solid var(--line); border-radius: 12px; background: var(--card); }
.tile dd { font-size: 1.6rem; font-weight: 650; line-height: 1.25; letter-spacing: -0.02em; font-variant-numeric: tabular-nums; }
.tile dt { color: var(--soft-ink); font-size: 0.875rem; line-height: 1.35; }
.tile.good dd { color: var(--good); }
.tile.bad dd { color: var(--bad); }
.charts { display: grid; gap: 1.5rem; grid-template-columns: repeat(auto-fit, minmax(min(19rem, 100%), 1fr)); }
figure { display: grid; align-content: start; gap: 0.35rem; min-width: 0; break-inside: avoid; }
figcaption { font-weight: 600; line-height: 1.35; }
figcaption small { display: block; font-size: 0.875rem; font-weight: 400; }
svg { display: block; width: 100%; height: auto; font: 12px system-ui, -apple-system, 'Segoe UI', Roboto, sans-serif; font-variant-numeric: tabular-nums; }
svg text { fill: var(--soft-ink); }
svg .name { fill: var(--ink); paint-order: stroke; stroke: var(--paper); stroke-width: 4px; }
.grid { stroke: var(--line); }
.low, .middle, .high { fill: none; stroke-width: 2; stroke-linejoin: round; }
.low { stroke: var(--low); } .middle { stroke: var(--middle); stroke-dasharray: 7 3; } .high { stroke: var(--high); stroke-dasharray: 2 3; }
circle.low, circle.middle, circle.high { stroke-dasharray: none; fill: var(--paper); }
svg text.low { fill: var(--low); stroke: none; font-weight: 600; } svg text.middle { fill: var(--middle); stroke: none; font-weight: 600; } svg text.high { fill: var(--high); stroke: none; font-weight: 600; }
.bar { fill: var(--low); } .peak { fill: var(--high); } .held { fill: var(--held); }
.leader { fill: var(--good); } .follower { fill: var(--quiet); } .starting { fill: var(--middle); }
.gone { fill: none; stroke: var(--bad); stroke-dasharray: 3 3; }
.mark { stroke: var(--bad); } svg text.mark { fill: var(--bad); stroke: none; font-weight: 600; }
.legend { display: flex; flex-wrap: wrap; gap: 0.25rem 1.1rem; padding: 0; margin: 0; list-style: none; font-size: 0.875rem; color: var(--soft-ink); }
.legend svg { display: inline-block; width: 1.4em; height: 0.75em; margin-right: 0.4em; vertical-align: -0.02em; }
.narrow { display: none; }
.table { overflow-x: auto; }
table { width: 100%; border-collapse: collapse; font-size: 0.9rem; font-variant-numeric: tabular-nums; }
th, td { padding: 0.4rem; border-bottom: 1px solid var(--line); text-align: right; vertical-align: baseline; white-space: nowrap; }
thead th { min-width: 3.4em; color: var(--soft-ink); font-weight: 600; white-space: normal; vertical-align: bottom; }
th:first-child { padding-left: 0; text-align: left; } td:last-child, th:last-child { padding-right: 0; }
td small { display: block; line-height: 1.1; white-space: normal; }
tbody th { font-weight: 500; }
td.text, th.text { text-align: left; }
ul.problems { margin: 0; padding-left: 1.2rem; color: var(--bad); overflow-wrap: anywhere; }
code { font: 0.9em ui-monospace, 'SFMono-Regular', Consolas, monospace; overflow-wrap: anywhere; }
.facts { display: grid; grid-template-columns: max-content minmax(0, 1fr); gap: 0.3rem 1.2rem; }
.facts dt { color: var(--soft-ink); } .facts dd { overflow-wrap: anywhere; }
@media (max-width: 40rem) {
  .wide { display: none; } .narrow { display: block; }
  .facts { grid-template-columns: minmax(0, 1fr); } .facts dd { margin-bottom: 0.5rem; }
}
@media print {
  :root { --paper: #fff; font-size: 11px; }
  body { max-width: none; padding: 0; }
  section { margin-top: 1.8rem; }
  .charts { grid-template-columns: 1fr 1fr; }
  .wide { display: block; } .narrow { display: none; }
  h2, figcaption { break-after: avoid; } tr, .tile, figure { break-inside: avoid; }
  .verdict, .tile, svg { print-color-adjust: exact; -webkit-print-color-adjust: exact; }
}
@page { margin: 14mm; }
`;
