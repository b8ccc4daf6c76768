export default {
  displayName: 'simulate-e2e',
  preset: '../../jest.preset.js',
  // CI gives these tests only the CPU time that the others leave. No test sleeps.
  testTimeout: 3_600_000,
};
