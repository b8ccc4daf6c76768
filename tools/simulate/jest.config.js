export default {
  displayName: 'simulate',
  preset: '../../jest.preset.js',
  // The timeout is long, because hundreds of simulation runs take a while on a busy machine.
  testTimeout: 600_000,
};
