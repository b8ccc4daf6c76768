const proving = process.env.NX_TASK_TARGET_TARGET === 'prove';

export default {
  displayName: 'store-e2e',
  preset: '../../jest.preset.js',
  testMatch: [proving ? '**/*.prove.spec.ts' : '**/*.e2e-spec.ts'],
  // Two stores side by side: while one waits for an election, the other starts its processes.
  maxWorkers: 2,
  ...(proving && { runner: '<rootDir>/jest-runner.cjs' }),
};
