export default {
  displayName: 'toy-list',
  preset: '../../jest.preset.js',
};
