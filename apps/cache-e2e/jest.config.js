export default {
  displayName: 'cache-e2e',
  preset: '../../jest.preset.js',
  // Some tests send hundreds of requests, or copy a database server.
  testTimeout: 180_000,
};
