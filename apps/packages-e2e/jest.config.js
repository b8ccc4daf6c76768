export default {
  displayName: 'packages-e2e',
  preset: '../../jest.preset.js',
  // The tests install packages from the npm registry, which can be slow for minutes at a time.
  testTimeout: 600_000,
};
