// A test that cannot work on every platform names its requirement in its title, or in the title of its `describe`:
//
//   it('kills a paused process [needs POSIX signals]', ...)
//
// The test environment skips it on the platforms that lack the requirement. Linux meets every requirement.

/** Maps each requirement that a test title can name in `[needs ...]` to a check of whether a platform meets it. */
const requirements = new Map([
  // Windows cannot suspend a process with a signal, and it turns SIGTERM and SIGINT into a hard kill.
  ['POSIX signals', (platform) => platform !== 'win32'],
  ['POSIX file modes', (platform) => platform !== 'win32'],
  // The helpers that start PostgreSQL and etcd also need a shell, to stop a server when its test is killed.
  ['a POSIX shell', (platform) => platform !== 'win32'],
  // On Windows, creating symbolic links requires administrator rights or developer mode.
  ['symbolic links', (platform) => platform !== 'win32'],
  // Windows does not include the `openssl` command.
  ['OpenSSL', (platform) => platform !== 'win32'],
  // macOS configures only 127.0.0.1 on its loopback interface.
  ['a second loopback address', (platform) => platform !== 'darwin'],
  ['Linux', (platform) => platform === 'linux'],
]);

/** The first requirement in `title` that this platform does not meet. Throws on an unknown requirement. */
function unmetRequirement(title) {
  const named = [...title.matchAll(/\[needs ([^\]]+)\]/g)].map(([, name]) => name);
  const unknown = named.find((name) => !requirements.has(name));
  if (unknown !== undefined) {
    const known = [...requirements.keys()].join(', ');
    throw new Error(`The test "${title}" names an unknown requirement. Use one of these: ${known}.`);
  }
  return named.find((name) => !requirements.get(name)(process.platform));
}

/** Marks the tests and blocks below a `describe` block of jest-circus as skipped where a requirement is not met. */
function skipUnsupported(block, isInSkippedBlock = false) {
  for (const child of block.children) {
    const isSkipped = unmetRequirement(child.name) !== undefined || isInSkippedBlock;
    if (isSkipped) child.mode = 'skip';
    if (child.type === 'describeBlock') skipUnsupported(child, isSkipped);
  }
}

/** Formats one line per unmet requirement with its number of skipped tests. The argument has one entry per test. */
function describeSkips(unmetRequirements) {
  return [...new Set(unmetRequirements)]
    .map((name) => {
      const { length } = unmetRequirements.filter((each) => each === name);
      return `Skipped on ${process.platform}: ${length} ${length === 1 ? 'test that needs' : 'tests that need'} ${name}.\n`;
    })
    .join('');
}

module.exports = { describeSkips, skipUnsupported, unmetRequirement };
