// Stops `npm run e2e` and `npm run prove` before they build anything. Those tests use /proc, network namespaces and
// Debian's packages.
if (process.platform !== 'linux') {
  console.error('The end-to-end tests run only on Linux. No test was run. On this platform, run `npm test`.');
  process.exit(1);
}
