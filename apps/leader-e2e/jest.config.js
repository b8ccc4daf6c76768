export default {
  displayName: 'leader-e2e',
  preset: '../../jest.preset.js',
};
