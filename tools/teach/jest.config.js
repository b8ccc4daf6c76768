export default {
  displayName: 'teach',
  preset: '../../jest.preset.js',
  // Hundreds of schedules take a while on a busy machine. No test sleeps.
  testTimeout: 600_000,
};
