process.env['CACHE_INTERLEAVING_RUNS'] ??= '300';
await import('./modules.spec.js');
