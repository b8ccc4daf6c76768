export default {
  displayName: 'simulate-e2e',
  preset: '../../jest.preset.js',
  // The timeout is long, because in CI these tests get only the CPU time that the other tests leave.
  testTimeout: 3_600_000,
};
