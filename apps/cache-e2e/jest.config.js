export default {
  displayName: 'cache-e2e',
  preset: '../../jest.preset.js',
};
