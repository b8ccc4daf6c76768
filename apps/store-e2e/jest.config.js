export default {
  displayName: 'store-e2e',
  preset: '../../jest.preset.js',
  runner: '<rootDir>/jest-runner.cjs',
};
