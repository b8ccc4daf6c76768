export default { displayName: 'docs', preset: '../../jest.preset.js', testTimeout: 600_000 };
