process.env['SIMULATE_SCHEDULES'] ??= '10000';
await import('./raft.spec.js');
