export default {
  displayName: 'harness',
  preset: '../../jest.preset.js',
};
