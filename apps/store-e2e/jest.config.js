export default {
  displayName: 'store-e2e',
  preset: '../../jest.preset.js',
  // Two stores side by side: while one waits for an election, the other starts its processes.
  maxWorkers: 2,
  runner: '<rootDir>/jest-runner.cjs',
};
