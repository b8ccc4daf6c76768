export default {
  displayName: 'packages-e2e',
  preset: '../../jest.preset.js',
  // npm installs from the registry, which has bad minutes.
  testTimeout: 600_000,
};
